/** The wants that keep a program running, under systemd or under `agent up`. Pure. */
import { type Program, programPath, unitNameOf } from '../../model/program.ts';
import { encodeAll, type Text } from '../../model/secret.ts';
import type { AgentState } from '../../model/state.ts';
import type { UnitState } from '../../model/units.ts';
import type { FileWant, Want } from '../../model/want.ts';
import type { ProfileInput } from '../profile.ts';
import { runningUnit } from './desired-stage.ts';
import { systemdFiles } from './desired-unit.ts';
import { ownerOf } from './places.ts';

type Input = Pick<ProfileInput<unknown>, 'service' | 'config'>;

/** The JSON of a `StoredProgram`. */
const storedText = ({ environment, ...rest }: Program): Text => [
  `${JSON.stringify(rest).slice(0, -1)},"environment":{`,
  ...Object.entries(environment).flatMap(([name, value], at) => [
    `${at === 0 ? '' : ','}${JSON.stringify(name)}:"`,
    ...encodeAll(value, 'json'),
    '"',
  ]),
  '}}\n',
];

/** The files that tell the service manager how to run the program. */
export const programFiles = ({ service, config }: Input, program: Program): readonly FileWant[] => {
  if (config.foreground === undefined) return systemdFiles(service, program);
  const path = programPath(config.foreground.home, unitNameOf(service));
  const content = storedText(program);
  return [
    { kind: 'file', path, mode: 0o600, ...ownerOf('root', config), content, because: 'it says what runs' },
  ];
};

interface Running {
  readonly program: Program;
  /** The files that the program reads when it starts. It is restarted when one of them changes. */
  readonly reads: readonly FileWant[];
  /** Undefined if it could not be read. */
  readonly unit: UnitState | undefined;
  readonly state: AgentState;
}

/** Writes the program's files and runs it. One that failed and must `never` restart stays down until its files change. */
export const programWants = (input: Input, { program, reads, unit, state }: Running): readonly Want[] => {
  const files = programFiles(input, program);
  const name = unitNameOf(input.service);
  const rule = { restart: 'free', restartBecause: 'no other host depends on it' } as const;
  const running = runningUnit(name, [...reads, ...files], rule, program.description);
  const isOver =
    program.restart.policy === 'never' &&
    unit?.active === 'failed' &&
    state.loaded[name]?.cold === running.cold;
  if (!isOver) return [...files, running];
  const isChild = input.config.foreground !== undefined;
  return [
    ...files,
    {
      kind: 'refuse',
      exit: 'failed',
      because: `${input.service} has failed (${unit.result}), and its restart policy is never`,
      remedy: isChild
        ? 'read its output, and run agent up again'
        : `journalctl -u ${name}; systemctl start ${name}`,
    },
  ];
};
