/** Stage `<service>`: package, settings, data directory, and a server that answers on its socket. */

import { dirname } from 'node:path';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { FileWant, UnitWant, Want } from '../../../model/want.ts';
import { packageWants } from '../../common/packages.ts';
import { isUnattached, openingNote, witnessNote } from '../../common/replication/notes.ts';
import { directoryWant } from '../../common/wants.ts';
import { copyPlace } from '../datadir/copies.ts';
import { waitToAdopt } from '../datadir/desired/adoption.ts';
import { asideWants, dropBlankWants, giveUpWants, untouchedWants } from '../datadir/desired/aside.ts';
import { beginningOf } from '../datadir/desired/beginning.ts';
import { failuresOf } from '../datadir/desired/copy.ts';
import { dataLost } from '../datadir/desired/data-lost.ts';
import { datadirWants } from '../datadir/desired/datadir.ts';
import { foreignEntries } from '../datadir/desired/foreign.ts';
import { orBackup } from '../datadir/desired/joining.ts';
import { seedFrom } from '../datadir/desired/seed.ts';
import { dialects } from '../dialect/index.ts';
import { followingNote } from '../notes.ts';
import { type DatadirState, markerOf, type Observed } from '../observed.ts';
import { type Input, packagesOf } from '../options.ts';
import { recoveryWants } from '../rejoin/rollback.ts';
import { validationWant } from '../settings/server-validation.ts';
import { staleChannelWants } from '../source/stale-channel.ts';
import { certificateWants, untilLostCertificate } from '../tls/desired.ts';
import { tlsStateOf } from '../tls/state.ts';
import { heldForCommits } from '../upgrade/restarts.ts';
import { bootWants } from './boot-files.ts';
import { type ConfigInput, coldOf, settingsFiles } from './config-file.ts';
import { withWindow } from './maintenance.ts';
import { beforePackage, distributionWants, maskWants, serverPackage, versionWants } from './package.ts';
import { note, waitFor, write } from './steps.ts';

const withoutMountNamespace = `# In a mount namespace, its AppArmor profile would keep it from telling systemd that it is ready. The profile guards these paths.
ProtectSystem=false
ProtectHome=false
ProtectControlGroups=false
ProtectHostname=false
ProtectKernelLogs=false
ProtectKernelModules=false
ProtectKernelTunables=false
PrivateDevices=false
DevicePolicy=closed
`;

/** The policy knows this place. Elsewhere restorecon would undo a label that the operator has set with chcon. */
const labelled = '/var/lib/mysql';

const relabelling = `# A new volume has no SELinux label.
ExecStartPre=-+/usr/sbin/restorecon -R ${labelled}
`;

/** The [Service] lines that the server's unit needs under AppArmor or SELinux. */
const confinementLines = ({ confinedBy }: Pick<Observed, 'confinedBy'>, datadir: string): string => {
  if (confinedBy === 'apparmor') return withoutMountNamespace;
  return confinedBy === 'selinux' && `${datadir}/`.startsWith(`${labelled}/`) ? relabelling : '';
};

const folder = (path: string): Want =>
  directoryWant(path, 0o755, 'root', 'the settings are written before the package creates this directory');

const restartRule = (inUse: boolean, writes: boolean): Pick<UnitWant, 'restart' | 'restartBecause'> => {
  if (!inUse)
    return { restart: 'free', restartBecause: 'the server had no role until now, so it has no clients' };
  return writes
    ? { restart: 'held', restartBecause: 'it is the primary: switch over to another host first' }
    : { restart: 'governed', restartBecause: 'it is a member in use: one host of the cluster at a time' };
};

/**
 * The unit is not enabled: only the agent starts the server, after checking whose data it is and that the settings make it
 * read-only. That may delay the start by a second, but the server takes no writes until the agent runs anyway.
 */
const unitWant = (
  config: ConfigInput,
  files: readonly FileWant[],
  observed: Observed,
  hadRole: boolean,
  isRenamed: boolean,
): UnitWant => {
  const server = lastKnown(observed.server)?.value;
  const inUse = config.marker?.decided === true && (server?.networking ?? hadRole);
  return {
    kind: 'unit',
    name: config.dialect.unit,
    enabled: false,
    running: true,
    cold: coldOf(config),
    hot: '',
    reads: files.map((file) => file.path),
    reload: 'none',
    ...restartRule(inUse, server?.readOnly === false),
    // The previous files have the server_id of the data before its rollback.
    ...(observed.server.kind === 'unknown' && isRenamed && { noWayBack: true }),
    because: 'the database server',
  };
};

const started = (unit: UnitWant, observed: Observed): readonly Want[] => {
  if (observed.server.kind === 'known') return [unit];
  const wait = waitFor('local', `${unit.name} answers on its socket`, [unit.name], observed.server.because);
  return [unit, wait];
};

/** A member may have clients. Its package problems go to a separate stage, because its role stage depends on this one. */
export const isMember = (observed: Observed): boolean => markerOf(observed)?.decided === true;

/** Whether the server had a role before, from the notes: a server that is down cannot say so itself. */
const servedBefore = ({ service }: Input, { state }: Facts): boolean =>
  openingNote(service).exists(state) || followingNote(service).exists(state);

/**
 * Whether the server runs with a role, and its stage has nothing against the data. What is left of `wants` concerns its next
 * start, so the role need not wait for them.
 */
export const isServing = (input: Input, facts: Facts, observed: Observed, wants: readonly Want[]): boolean =>
  isMember(observed) &&
  observed.server.kind === 'known' &&
  observed.server.value.networking &&
  servedBefore(input, facts) &&
  wants.some((want) => want.kind === 'unit' && want.running) &&
  wants.every(({ kind }) => kind !== 'refuse' && kind !== 'wait' && kind !== 'do');

/** Creates the data directory. One that already holds data keeps its owner and mode. */
const ownDirectory = (path: string, state: DatadirState): readonly Want[] =>
  state.untrustedLink !== undefined || (state.exists && foreignEntries(state).length > 0)
    ? []
    : [directoryWant(path, 0o750, 'mysql', 'the data goes there')];

/** Without this refusal the server would fail to start, and its settings would be blamed. */
const portTaken = ({ options: { port } }: Input): Want => ({
  kind: 'refuse',
  exit: 'unavailable',
  because: `something else listens on port ${port}`,
  remedy: `find who holds it (ss -ltnp 'sport = :${port}') and stop it, or give the service another port`,
});

/** The wants while the existing data is not the agent's yet, or is being given up. */
const beforeSettings = (
  input: Input,
  facts: Facts,
  observed: Observed,
  state: DatadirState,
): readonly Want[] | undefined => {
  const waiting = waitToAdopt(input, facts, observed, state);
  if (waiting !== undefined) return [waiting];
  return (
    untouchedWants(input, facts, observed) ??
    dropBlankWants(input, facts, observed, state) ??
    giveUpWants(input, facts, observed, state) ??
    asideWants(input, observed, state)
  );
};

const setUp = (
  input: Input,
  facts: Facts,
  observed: Observed,
  files: readonly FileWant[],
): readonly Want[] => {
  const dialect = dialects[observed.dialect];
  return [
    folder(dirname(dialect.configPath)),
    folder(dirname(dialect.unitPath)),
    ...(observed.installed ? validationWant(input.service, input.options, dialect, files, facts) : []),
    // Before the package: installing it must neither make a database nor start a server.
    ...files,
    ...bootWants(dialect, confinementLines(observed, input.options.datadir)),
    ...distributionWants(facts.host, dialect, input.options),
    ...beforePackage(observed, input.options.datadir),
    serverPackage(dialect, input.options),
    ...packageWants(packagesOf(input.options).also ?? [], 'the option packages names it'),
    {
      kind: 'user',
      name: 'mysql',
      home: '/nonexistent',
      owns: [{ directory: input.options.datadir, sample: 'mysql' }],
      because: 'the server runs as this user',
    },
    ...certificateWants(tlsStateOf(input, facts, observed)?.plan),
  ];
};

/** What the server had received may be gone with a log, even if it syncs its relay log. */
const indexWants = ({ service }: Input, { mendedIndexes }: Observed): readonly Want[] => {
  if (mendedIndexes === undefined) return [];
  const because = 'an index is torn, and is made again from the logs that are there';
  return [
    note(service, 'no-witness', { notes: witnessNote(service).clear() }, because),
    ...mendedIndexes.map(({ path, content }) => write(service, path, 'mysql', content, because)),
  ];
};

const onData = (input: Input, facts: Facts, observed: Observed, config: ConfigInput): readonly Want[] => {
  if (observed.portTaken) return [portTaken(input)];
  const files = settingsFiles(config);
  const { datadir } = observed;
  if (datadir.kind === 'unknown') {
    return [waitFor('local', 'the data directory is read', [input.options.datadir], datadir.because)];
  }
  const away = beforeSettings(input, facts, observed, datadir.value);
  if (away !== undefined) return away;
  const isStoppedMember = config.marker?.decided === true && observed.server.kind === 'unknown';
  const withoutTls = untilLostCertificate(tlsStateOf(input, facts, observed), isStoppedMember);
  if (withoutTls.length > 0) return withoutTls;
  const incarnation = lastKnown(facts.members)?.value.incarnation ?? config.marker?.incarnation;
  if (incarnation === undefined) {
    const because = facts.members.kind === 'unknown' ? facts.members.because : '';
    return [waitFor('barrier', 'the incarnation of the cluster is known', ['the member list'], because)];
  }
  const clusterIdentity = { cluster: input.config.cluster.name, incarnation };
  const beginning = beginningOf(input, facts, observed) ?? dataLost(facts, input.options);
  const seed = seedFrom(
    facts,
    observed,
    input.service,
    failuresOf(facts, input.service).count,
    clusterIdentity,
  );
  const data = datadirWants({
    ...clusterIdentity,
    stage: input.service,
    dialect: config.dialect,
    datadir: input.options.datadir,
    adopt: input.options.adopt,
    facts,
    state: datadir.value,
    seed: orBackup(input, facts, observed, seed),
    ...(beginning === undefined ? {} : { beginning }),
    ...(observed.copy === undefined ? {} : { copy: observed.copy }),
    ...(observed.reach === undefined ? {} : { reach: observed.reach }),
    place: copyPlace(observed.dialect, input.options, input.config.api.peerListen),
  });
  // A refusal comes before anything is touched.
  if (data.some((want) => want.kind === 'refuse')) return data;
  const masking = isMember(observed) ? [] : maskWants(input.service, observed);
  if (masking.length > 0) return masking;
  const settings = setUp(input, facts, observed, files);
  if (!observed.installed) {
    return [
      ...settings,
      waitFor('local', 'the server is installed', [config.dialect.binary], 'it was not there'),
    ];
  }
  const isRenamed = config.marker?.former !== undefined && isUnattached(facts, input.service);
  const unit = unitWant(config, files, observed, servedBefore(input, facts), isRenamed);
  const recovery = recoveryWants(input, facts, observed);
  return [
    ...settings,
    ...ownDirectory(input.options.datadir, datadir.value),
    ...data,
    ...staleChannelWants(input, observed),
    ...indexWants(input, observed),
    ...recovery,
    ...([...data, ...recovery].some((w) => w.kind === 'wait')
      ? []
      : started(
          heldForCommits(unit, input.service, facts, observed) ?? withWindow(unit, config, facts, observed),
          observed,
        )),
    ...(isMember(observed) ? [] : versionWants(input.config, observed)),
  ];
};

/** This stage concerns only this host: it waits neither for roles nor for other services. */
export const serviceWants = (input: Input, facts: Facts, observed: Observed): readonly Want[] => {
  const self = lastKnown(facts.identity)?.value;
  if (self === undefined) {
    const because = facts.identity.kind === 'unknown' ? facts.identity.because : '';
    return [waitFor('barrier', 'this host knows its address', ['identity'], because)];
  }
  return onData(input, facts, observed, {
    dialect: dialects[observed.dialect],
    options: input.options,
    address: self.address,
    memoryBytes: facts.host.memoryBytes,
    cpus: facts.host.cpus,
    diskBytes: lastKnown(observed.datadir)?.value.totalBytes,
    marker: markerOf(observed),
    tls: tlsStateOf(input, facts, observed)?.plan,
  });
};
