/** The stages of a PostgreSQL service: programs, data, settings, the running server, and the application's login. Pure. */

import type { Facts } from '../../model/facts.ts';
import { defaultRestart, type Program } from '../../model/program.ts';
import { lastKnown } from '../../model/reading.ts';
import type { DesiredStage, FileWant, Want } from '../../model/want.ts';
import { programWants } from '../common/desired-program.ts';
import { ownStage, sideStage, stagesFor } from '../common/desired-stage.ts';
import { note } from '../common/desired-steps.ts';
import { packageWants } from '../common/packages.ts';
import { ownerOf } from '../common/places.ts';
import { absent, refuse, waitFor } from '../common/wants.ts';
import { beforeCreating } from './backup/desired.ts';
import { rewindWants } from './backup/desired-rewind.ts';
import { memberName } from './cluster/places.ts';
import { createWants, dataOwnership, folderWant, versionRefusal, witnessFile } from './desired-data.ts';
import { checkWants, filesOf, hashOf } from './desired-files.ts';
import { hasServed, loginWants, secretProblem } from './desired-login.ts';
import { noClusterPath, softwareWants } from './desired-software.ts';
import { statisticsStages } from './desired-statistics.ts';
import { stopFiles, stopPatienceMs } from './desired-stop.ts';
import {
  certificateWants,
  hasTlsLines,
  isRenewing,
  problemWants,
  tlsLines,
  withoutTlsLines,
} from './desired-tls.ts';
import { changedSettings, parseWritten } from './edits.ts';
import { loginOf } from './login.ts';
import { reloadedNote } from './notes.ts';
import type { DataMarker, Disk, Observed } from './observed.ts';
import type { Input } from './options.ts';
import { account, type Binaries, placesOf } from './places.ts';
import { type Lines, linesOf } from './settings.ts';
import { serverCommand } from './steps.ts';

/** Port and socket are arguments, so that no edit takes the server out of the agent's reach. SIGINT is its fast shutdown. */
export const programOf = (input: Input, bin: string): Program => {
  const { data, port, socket, as } = placesOf(input);
  return {
    description: `PostgreSQL of ${input.service}`,
    argv: [`${bin}/postgres`, '-D', data, '-p', String(port), '-k', socket],
    environment: {},
    directory: '/',
    ...as,
    restart: defaultRestart,
    stop: { signal: 'SIGINT', timeoutMs: stopPatienceMs },
    after: input.config.services[input.service]?.dependsOn ?? [],
  };
};

/** Where a cluster's member differs from a single server. */
interface AsMember {
  /** For an empty data directory. `create` runs initdb. */
  readonly creating: (create: readonly Want[]) => readonly Want[];
  readonly lines?: (single: Lines) => Lines;
  /** What those lines name. */
  readonly certificates?: readonly Want[];
  readonly running?: (single: Program, reads: readonly FileWant[]) => readonly Want[];
  /** In place of setting up the application's login. */
  readonly login?: readonly Want[] | undefined;
}

/** All that is known once the programs are there and the data is the service's own. */
interface Own {
  readonly input: Input;
  readonly facts: Facts;
  readonly observed: Observed;
  readonly disk: Disk;
  readonly binaries: Binaries;
  readonly marker: DataMarker;
  readonly member: AsMember | undefined;
}

export const groundWants = (input: Input, { hasSocketFolder }: Disk): readonly Want[] => {
  const { service, config } = input;
  const { settings, socket, folder, own, as } = placesOf(input);
  const asRoot: readonly Want[] = [
    absent(noClusterPath(service), 'the installation is over'),
    {
      kind: 'user',
      name: account,
      home: folder,
      owns: [{ directory: folder, sample: 'data' }],
      because: 'the server runs as this user',
    },
  ];
  const directory = { kind: 'directory', mode: 0o755 } as const;
  const sockets = { ...directory, path: socket, ...own, because: 'it holds the socket' };
  return [
    ...(as.user === undefined ? [] : asRoot),
    { ...directory, path: settings, ...ownerOf('root', config), because: "it holds the agent's files" },
    ...(hasSocketFolder || socket === folder ? [] : [sockets]),
  ];
};

/** Reloads settings and certificate. Follows the disk, so that a reload is not lost when the agent exits between the two. */
const reloadWants = ({ input, facts, observed, disk, binaries }: Own): readonly Want[] => {
  const reloaded = reloadedNote(input.service);
  const hash = hashOf(
    [
      disk.files.record.text,
      observed.tls?.onDisk?.certificate.chain,
      observed.cluster?.certificate?.trust,
    ].join(''),
  );
  // The server may have started with another member's files, which have since been changed back.
  const noted = reloaded.read(facts.state);
  const writtenAt = Math.floor(disk.files.record.changedAt ?? 0);
  if (noted.hash === hash && (noted.writtenAt ?? writtenAt) === writtenAt) return [];
  const argv = [`${binaries.bin}/pg_ctl`, 'reload', '--silent', `--pgdata=${placesOf(input).data}`];
  return [
    serverCommand(input, 'reload', { argv, timeoutMs: 30_000, because: 'the server reloads its settings' }),
    {
      kind: 'do',
      step: note(input.service, reloaded.write({ hash, writtenAt }), 'the server has these settings'),
    },
  ];
};

const readyWants = (own: Own): readonly Want[] => {
  const { input, facts, observed, disk, binaries, marker } = own;
  const starts = (because: string) => [
    waitFor('local', 'PostgreSQL takes connections', [placesOf(input).unit], because),
  ];
  if (lastKnown(observed.unit)?.value.active !== 'active' || disk.server?.isReady !== true)
    return starts('the server is still starting');
  if (disk.data.includes('recovery.signal')) return starts('it replays its log after a restore');
  const { tls } = observed;
  // Dependents may get a URL that demands TLS.
  if (tls && (isRenewing(tls) || !hasTlsLines(input, parseWritten(disk.files.record.text)?.settings)))
    return starts('it has yet to load its certificate');
  const problem = secretProblem(input, facts);
  if (problem !== undefined) return [...(tls ? reloadWants(own) : []), problem];
  if (own.member?.login !== undefined) return [...reloadWants(own), ...own.member.login];
  const login = loginOf(input, lastKnown(facts.secrets)?.value);
  const answer = observed.login;
  if (login === undefined || answer === undefined)
    return [...(own.member ? reloadWants(own) : []), ...starts('it listens on another port')];
  if (answer.kind === 'silent') return starts(answer.said);
  return [...reloadWants(own), ...loginWants(input, facts, { binaries, marker, login, answer })];
};

const replacedText =
  'its package was replaced, and new sessions would load libraries that do not fit the running server';

const serverWants = (own: Own, lines: Lines): readonly Want[] => {
  const { input, facts, observed, disk, binaries } = own;
  const { state } = facts;
  const unit = lastKnown(observed.unit)?.value;
  const { tls } = observed;
  const settings = { ...lines.settings, ...(tls && tlsLines(input)) };
  const single = { ...lines, settings };
  const { files, reads } = filesOf(input, disk, own.member?.lines?.(single) ?? single, unit);
  const program = programOf(input, binaries.bin);
  const asMember = own.member?.running?.(program, reads);
  const running =
    asMember ??
    programWants(input, { program, reads, bootId: facts.host.bootId }).map((want) =>
      want.kind === 'unit' && observed.isReplaced
        ? {
            ...want,
            again: { restart: want.restart, restartBecause: want.restartBecause, because: replacedText },
          }
        : want,
    );
  // What was observed says nothing of a server that is about to restart, and its dependents must wait for it.
  const restarts =
    state.rejected?.[input.service] === undefined &&
    running.some(
      (want) =>
        want.kind === 'unit' && want.restart === 'free' && want.cold !== state.loaded[want.name]?.cold,
    );
  const again = waitFor('local', 'PostgreSQL takes connections', [placesOf(input).unit], 'it is started');
  // Only files that have served are worth going back to. Under `agent up` a person watches, and corrects the file.
  const hasPrevious = input.config.foreground === undefined && hasServed(input, facts, own.marker);
  const back = hasPrevious ? ({ inUse: true } as const) : ({ noWayBack: true } as const);
  const guarded = asMember ?? running.map((want) => (want.kind === 'unit' ? { ...want, ...back } : want));
  return [
    ...(tls ? certificateWants(input, tls) : []),
    ...(own.member?.certificates ?? []),
    ...files,
    ...stopFiles(input, binaries.bin),
    ...guarded,
    ...(restarts ? [again] : readyWants(own)),
  ];
};

const portWants = (input: Input, { isPortTaken }: Observed): readonly Want[] => {
  const { port } = input.options;
  const remedy = `set the option port, or stop that program (ss -lntp 'sport = ${port}'; Debian's clusters: pg_lsclusters)`;
  return isPortTaken ? [refuse(`another program listens on port ${port}`, remedy)] : [];
};

/** Installs `packages`. That is done in every pass, so the libraries are looked for again in the next. */
export const extensionWants = (
  { service, options }: Input,
  { missingPreloads = [] }: Observed,
): readonly Want[] => [
  ...packageWants(options.packages ?? [], 'the option packages names it'),
  ...missingPreloads.map((name): Want => {
    const because = `shared_preload_libraries names ${name}, which is not installed`;
    return options.packages === undefined
      ? refuse(because, `add its package to services.${service}.options.packages`)
      : waitFor(
          'local',
          `the library ${name} is installed`,
          options.packages.flat(),
          `${because}: is its package among these?`,
        );
  }),
];

/** New settings are checked in a stage of their own. While PostgreSQL refuses them, the server runs with the previous ones. */
const ownStages = (own: Own): readonly DesiredStage[] => {
  const { input, facts, observed, disk, binaries } = own;
  const { service } = input;
  const first = [...groundWants(input, disk), witnessFile(input), ...portWants(input, observed)];
  const lines = linesOf(input, facts.host, own.marker, binaries);
  const before = withoutTlsLines(input, parseWritten(disk.files.record.text)?.settings);
  const name = before === undefined ? service : `${service}/options`;
  const isNew = before === undefined || changedSettings(before, lines.settings).length > 0;
  const check = isNew
    ? [
        ...(observed.missingPreloads ? extensionWants(input, observed) : []),
        ...checkWants(input, name, facts, binaries, lines),
      ]
    : [];
  if (before === undefined || check.length === 0 || facts.isPreview)
    return [ownStage(input, [], [...first, ...check, ...serverWants(own, lines)])];
  const canWait =
    lastKnown(observed.unit)?.value.active !== 'active' && facts.state.stages[name]?.result !== 'failed';
  const meanwhile = canWait
    ? [waitFor('local', 'the new settings are checked', [name], 'the server starts with them')]
    : serverWants(own, { ...lines, settings: before });
  const side = sideStage({ service, name, timeoutMs: 60_000 }, [...groundWants(input, disk), ...check]);
  const main = ownStage(input, [], [...first, ...meanwhile]);
  return [main, { ...side, required: main.required }];
};

/** Reports a certificate that cannot be used, while the server runs with the previous one. */
const tlsStages = (input: Input, { tls }: Observed): readonly DesiredStage[] => {
  if (tls?.onDisk === undefined || tls.problem === undefined || tls.problem.until !== undefined) return [];
  const { service } = input;
  const side = sideStage({ service, name: `${service}/tls`, timeoutMs: 60_000 }, problemWants(input, tls));
  return [{ ...side, required: ownStage(input, [], []).required }];
};

/** A package that cannot be installed does not keep a server from running. */
const packageStages = (input: Input, observed: Observed): readonly DesiredStage[] =>
  stagesFor(input.service, `${input.service}/packages`, extensionWants(input, observed));

/** Three members that ran as single servers would be three primaries. */
const formerMember = (input: Input): Want => {
  const { folder, data, unit } = placesOf(input);
  return refuse(
    `${data} belongs to a cluster`,
    `set replication: true; or, to make it a writable server of its own: systemctl stop ${unit}; rm -f ${data}/standby.signal ${folder}/${memberName}`,
  );
};

export const desired = (
  input: Input,
  facts: Facts,
  observed: Observed,
  member?: AsMember,
): readonly DesiredStage[] => {
  const only = (...wants: readonly Want[]) => [ownStage(input, [], wants)];
  if (observed.disk.kind === 'unknown')
    return only(
      waitFor(
        'local',
        'the data and the programs can be read',
        [placesOf(input).data],
        observed.disk.because,
      ),
    );
  const disk = observed.disk.value;
  if (member === undefined && disk.folder.includes(memberName)) return only(formerMember(input));
  const rewind = rewindWants(input, disk, facts.at);
  if (rewind !== undefined) return only(...rewind);
  const ownership = dataOwnership(input, disk);
  if (ownership.kind === 'foreign' || ownership.kind === 'lost') return only(ownership.refusal);
  const mismatch = versionRefusal(input, disk, observed);
  if (mismatch.length > 0) return only(...mismatch);
  const { binaries, others } = observed;
  if (binaries === undefined)
    return only(...softwareWants(input, facts.host, input.options.version ?? disk.major, others));
  if (ownership.kind === 'own')
    return [
      ...ownStages({ input, facts, observed, disk, binaries, marker: ownership.marker, member }),
      ...tlsStages(input, observed),
      ...packageStages(input, observed),
      ...(member === undefined && observed.login?.kind === 'ok'
        ? statisticsStages(input, facts, observed)
        : []),
    ];
  const create = createWants(input, facts, binaries);
  return only(
    ...portWants(input, observed),
    ...groundWants(input, disk),
    ...extensionWants(input, observed),
    ...checkWants(input, input.service, facts, binaries, linesOf(input, facts.host, undefined, binaries)),
    folderWant(input),
    ...(member?.creating(create) ?? beforeCreating(input, facts, observed.backups, create)),
  );
};
