/** The wants that keep a program running, under systemd or under `agent up`. Pure. */

import type { ProfileInput } from '../../engine/profile/profile.ts';
import { type Once, type Program, programPath, unitNameOf } from '../../model/program.ts';
import { encodeAll, type Text } from '../../model/secret.ts';
import type { FileWant, Want } from '../../model/want.ts';
import { runningUnit } from './desired-stage.ts';
import { systemdFiles } from './desired-unit.ts';
import { ownerOf } from './places.ts';
import { rootFile } from './wants.ts';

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
  const file = rootFile(path, storedText(program), 'it defines how the program runs');
  return [{ ...file, mode: 0o600, ...ownerOf('root', config) }];
};

interface Running {
  readonly program: Program;
  /** The files that the program reads when it starts. It is restarted when one of them changes. */
  readonly reads: readonly FileWant[];
  readonly bootId: string;
}

const onceOf = ({ config }: Input, unit: string, boot: string): Once =>
  config.foreground === undefined
    ? { boot, remedy: `journalctl -u ${unit}; systemctl start ${unit}` }
    : { remedy: 'read its output, and run agent up again' };

/** Writes the program's files and runs it. The plan enforces its restart policy, from the last reading before a start. */
export const programWants = (input: Input, { program, reads, bootId }: Running): readonly Want[] => {
  const files = programFiles(input, program);
  const name = unitNameOf(input.service);
  const rule = { restart: 'free', restartBecause: 'no other host depends on it' } as const;
  const running = runningUnit(name, [...reads, ...files], rule, program.description);
  const once = program.restart.policy === 'never' && { once: onceOf(input, name, bootId) };
  return [...files, { ...running, hasPolicy: true, ...once }];
};
