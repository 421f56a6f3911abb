/**
 * Gives this server's data up, because a person asked for it. Safe at every interruption:
 *
 * 1. `.hostkeel-init.json` says `aside`, and a directory in `lost+found` is made. Then the server is stopped. An agent that dies now
 *    leaves the marker, by which the next one goes on with the data.
 * 2. The marker is moved into that directory. From that rename on the data is given up.
 * 3. The other entries follow, one by one. Interrupted, those that are left are moved.
 * 4. Where nothing is to be kept, that directory is removed before anything comes in its place.
 *
 * Then the data directory is an empty one, and gets the data of the others like any new server's.
 */
import type { Facts } from '../../../model/facts.ts';
import type { RebuildOrder } from '../../../model/rebuild.ts';
import type { AgentState } from '../../../model/state.ts';
import type { Want } from '../../../model/want.ts';
import type { ProfileInput } from '../../profile.ts';
import { dialects } from '../dialect/index.ts';
import { encodeMarker, type InitRecord, keptFolder, keptName, names } from '../marker.ts';
import type { DatadirState, Observed } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';
import { decideRebuild } from '../rebuild.ts';
import { foreignEntries } from './foreign.ts';
import { removalWants } from './removal.ts';
import { markerOf, noteKeys } from './role-input.ts';
import { newUuid, readBack } from './scratch.ts';
import { command, note, refuse, waitFor, write } from './steps.ts';

type Input = ProfileInput<MysqlOptions>;

/** A command's arguments have an end, and a server may have very many databases and logs. */
const entriesAtOnce = 500;

const rootsOwn = (stage: string, path: string, because: string): Want => ({
  kind: 'do',
  step: {
    id: `${stage}/directory.ensure/${path}`,
    kind: 'directory.ensure',
    path,
    mode: 0o700,
    owner: 'root',
    group: 'root',
    because,
  },
});

/** Whatever stands there under such a name already goes on to stand beside it. */
const moveInto = (stage: string, subject: string, to: string, from: readonly string[]): Want => {
  const argv = ['/bin/mv', '--backup=numbered', `--target-directory=${to}`, '--', ...from];
  return command(stage, subject, argv, 'this data is given up for that of the others');
};

/** Undefined once it is down; nobody moves files under a server. */
const stopWants = (stage: string, observed: Observed, because: string): readonly Want[] | undefined => {
  const { unit, server } = observed;
  const { unit: name } = dialects[observed.dialect];
  if (unit.kind === 'unknown')
    return [waitFor('local', `whether ${name} runs is known`, [name], unit.because)];
  if (unit.value.active === 'deactivating') return [waitFor('local', `${name} is stopped`, [name], because)];
  if (!['inactive', 'failed'].includes(unit.value.active))
    return [
      { kind: 'do', step: { id: `${stage}/unit.stop/${name}`, kind: 'unit.stop', unit: name, because } },
      waitFor('local', `${name} is seen stopped`, [name], because),
    ];
  return server.kind === 'unknown'
    ? undefined
    : [refuse(`a server runs on this data, and not as ${name}`, 'stop it')];
};

type Go = Extract<RebuildOrder, { readonly kind: 'go' }>;

const asked = 'this server is to begin anew with the data of the others';

/** What needs space comes before the server is stopped: on a full disk it runs on. */
const prepare = (
  { service, options }: Input,
  facts: Facts,
  { discards }: Go,
  { kept = keptName(facts.at.wall), server = newUuid(facts) }: Partial<InitRecord> = {},
): readonly Want[] => {
  const folder = `${options.datadir}/${keptFolder}`;
  const record: InitRecord = { v: 1, phase: 'aside', server, kept, ...(discards ? { discards } : {}) };
  return [
    write(service, `${options.datadir}/${names.init}`, 'root', encodeMarker(record), asked),
    rootsOwn(service, folder, asked),
    rootsOwn(service, `${folder}/${kept}`, asked),
    readBack('there is a place for the old data'),
  ];
};

/** What was noted of the old server says nothing of the next one. */
const notesOver = ({ service }: Input, facts: Facts, of: string): AgentState['notes'] => {
  const { following, astray, errant, stranded, renewal, rebuild } = noteKeys;
  const over = [following, astray, errant, stranded, renewal].map((key) => [key(service), {}] as const);
  return { ...Object.fromEntries(over), [rebuild(service)]: { of, at: facts.at.wall } };
};

const giveUp = (input: Input, facts: Facts, { server }: Go, kept: string): readonly Want[] => {
  const { service, options } = input;
  const { datadir } = options;
  const marker = `${datadir}/${names.marker}`;
  return [
    note(service, 'rebuild', { notes: notesOver(input, facts, server) }, asked),
    moveInto(service, 'give-up', `${datadir}/${keptFolder}/${kept}`, [marker]),
    command(service, 'sync-given-up', ['/bin/sync', '-f', datadir], 'this comes before all others'),
    readBack('the marker is gone'),
  ];
};

/** Undefined while nobody asked for it, or something speaks against it. */
export const giveUpWants = (
  input: Input,
  facts: Facts,
  observed: Observed,
  { init, kept = [] }: DatadirState,
): readonly Want[] | undefined => {
  const { rebuild: order, peersAsked = 0 } = facts;
  if (order?.kind !== 'go' || markerOf(observed)?.server !== order.server) return undefined;
  if (!['plan', 'well'].includes(decideRebuild(input, facts, observed).kind)) return undefined;
  if (order.toldSince === undefined || peersAsked <= order.toldSince)
    return [waitFor('local', 'the other agents can know of it', ['the others'], asked)];
  const place = init.kind === 'ok' && init.value.phase === 'aside' ? init.value : undefined;
  const isReady = place?.kept !== undefined && kept.includes(place.kept);
  if (!isReady || (place.discards ?? false) !== order.discards) return prepare(input, facts, order, place);
  return stopWants(input.service, observed, asked) ?? giveUp(input, facts, order, place.kept);
};

/** From the moment when the marker is gone; undefined once nothing of the old data stands in the way. */
export const asideWants = (
  input: Input,
  observed: Observed,
  state: DatadirState,
): readonly Want[] | undefined => {
  const { service, options } = input;
  if (state.marker.kind !== 'absent' || state.init.kind !== 'ok') return undefined;
  const { phase, kept, discards } = state.init.value;
  if (phase !== 'aside' || kept === undefined) return undefined;
  const left = foreignEntries(state);
  if (left.length === 0)
    return discards && state.kept?.includes(kept) ? removalWants(input, observed, [kept]) : undefined;
  const stopping = stopWants(service, observed, 'its data is given up');
  if (stopping !== undefined) return stopping;
  const folder = `${options.datadir}/${keptFolder}`;
  const to = `${folder}/${kept}`;
  const because = 'this data is given up for that of the others';
  const parts = Array.from({ length: Math.ceil(left.length / entriesAtOnce) }, (_, i) =>
    left.slice(i * entriesAtOnce, (i + 1) * entriesAtOnce).map((entry) => `${options.datadir}/${entry}`),
  );
  return [
    // A file system's check may have made the folder anew, without what was in it.
    rootsOwn(service, folder, because),
    rootsOwn(service, to, because),
    ...parts.map((part, i) => moveInto(service, `put-aside-${i}`, to, part)),
    readBack('nothing is left of the old data'),
  ];
};
