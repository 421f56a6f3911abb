/** When an existing cluster changes over, to what, and what its checks say meanwhile. */

import { expect, it } from 'vitest';
import type { ServicePorts } from '../../../../../src/engine/profile/profile.ts';
import type { Facts } from '../../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../../src/model/json.ts';
import { withNotes } from '../../../../../src/model/note.ts';
import type { PeerStatus } from '../../../../../src/model/peer.ts';
import { known } from '../../../../../src/model/reading.ts';
import type { OnceEntry, PulsarOrigin, RoleRecord } from '../../../../../src/model/roles.ts';
import { runningUnit, sideStage } from '../../../../../src/services/common/desired-stage.ts';
import type { Outlook } from '../../../../../src/services/pulsar/origin/change-over.ts';
import {
  changingOver,
  heldWhilePaused,
  watching,
} from '../../../../../src/services/pulsar/origin/desired.ts';
import { founding } from '../../../../../src/services/pulsar/origin/observe.ts';
import { newOrigin, recordedIn, unrecorded } from '../../../../../src/services/pulsar/origin/origin.ts';
import { outlookOf } from '../../../../../src/services/pulsar/origin/outlook.ts';
import { evaluateDefaults } from '../../../../../src/services/pulsar/origin/verdicts.ts';
import { configOf } from '../../../../support/builders/bookkeeper.ts';
import { facts, formed, unit } from '../../../../support/builders/zookeeper.ts';
import { within } from '../../../../support/contract/limits.ts';
import { voters } from '../../../../support/membership/build.ts';

const names = ['zookeeper', 'bookkeeper', 'broker'];
const configWith = (options: JsonObject = {}) => configOf('broker', options, names.slice(0, 2));
const config = configWith();
const input = { service: 'zookeeper', config, options: {} };
const open = newOrigin(undefined, 2);
const clear: Outlook = { outsiders: [], premises: [] };

const entry = (service: string, origin?: PulsarOrigin): OnceEntry => ({
  v: 1,
  service,
  epoch: 1,
  instance: 'i-1',
  at: new Date(1_000).toISOString(),
  ...(origin && { origin }),
});
const recordOf = (origin: PulsarOrigin, more: Partial<RoleRecord> = {}) =>
  known(
    formed({ ...(origin.defaults > 0 && { once: [entry('pulsar.origin', origin)] }), ...more }),
    facts().at,
  );
const pauses = [
  { number: 1, instance: 'i-1', by: 'ada', reason: '', at: '', until: '2999-01-01T00:00:00Z' },
] as const;

/** All is well, but for what is said of the last host. */
const cluster = (origin = open, last: object = {}, reports: object = {}): Facts => {
  const all = facts();
  const services = Object.fromEntries(names.map((name) => [name, { version: '4', ...reports }]));
  const stage = { result: 'completed', reason: '', at: 0, failures: 0, changed: [] } as const;
  return {
    ...all,
    roles: recordOf(origin),
    state: { ...all.state, stages: Object.fromEntries(names.map((name) => [name, stage])) },
    peers: all.peers.map((peer, at) => ({
      ...peer,
      status: {
        ...peer.status,
        services,
        governor: { well: true, wants: [] },
        ...(at === 1 && last),
      } as PeerStatus,
    })),
  };
};

const recorded = (given: Facts, origin = open, outlook = clear, of = config): readonly string[] =>
  changingOver({ ...input, config: of }, given, origin, outlook)
    .flatMap(({ wants }) => wants)
    .flatMap((want) => (want.kind === 'do' && want.step.kind === 'store.create' ? want.step.key : []))
    .map((key) => key.replace(/^once\/pulsar\.(\w+)\/1$/, '$1'));

const said = (given: Facts, origin = open, outlook: Outlook | undefined = clear, of = config): string =>
  evaluateDefaults(of, origin, given, outlook)
    .map(({ outcome, because }) => `${outcome}: ${because}`)
    .join('\n');

it('takes up the settings and closes the servers, and first gets TLS if it has no origin', () => {
  expect(recorded(cluster())).toEqual(['settings', 'servers']);
  expect(recorded(cluster(unrecorded), unrecorded)).toEqual(['settings', 'origin', 'servers']);
  expect(recorded(cluster(newOrigin()), newOrigin())).toEqual([]);
  expect(said(cluster(newOrigin()), newOrigin())).toBe('');
  const once = [entry('pulsar.origin', open), entry('pulsar.settings')];
  expect(recordedIn(formed({ once }))).toEqual({ ...open, changes: ['settings'] });
});

const gaps = { kind: 'acknowledgements', isBroken: true, summary: 'too many gaps', because: '', remedy: '' };

it.each([
  ['upgraded on i-3', cluster(open, { safeDefaults: undefined })],
  ['paused', cluster(open, { paused: true })],
  ['paused', { ...cluster(), roles: recordOf(open, { pauses }) }],
  ['cannot spare a host, because of i-3', cluster(open, { governor: { well: false, wants: [] } })],
  ['no bookie to spare', cluster(open, { services: { zookeeper: { version: '4' } } })],
  ['too many gaps', cluster(open, {}, { premises: [gaps] })],
])('waits, and says "%s"', (why, given) => {
  expect(recorded(given)).toEqual([]);
  expect(said(given)).toMatch(new RegExp(`will change over.*That waits: .*${why}`));
});

it('does not begin in the cycle for which agent resume waits', () => {
  const endedAgo = (ms: number) => {
    const until = new Date(facts().at.wall - ms).toISOString();
    return recorded({ ...cluster(), roles: recordOf(open, { pauses: [{ ...pauses[0], until }] }) });
  };
  expect([endedAgo(5_000), endedAgo(60_000)]).toEqual([[], ['settings', 'servers']]);
});

it('closes nothing that outsiders use, or that other groups may', () => {
  const used = cluster(open, {}, { outsiders: ['10.9.9.9'] });
  expect(recorded(used)).toEqual(['settings']);
  expect(said(used)).toMatch(/do not close by themselves.*10.9.9.9/);
  const alone = configOf('zookeeper', {}, []);
  expect(recorded(cluster(), open, clear, alone)).toEqual(['settings']);
  const blocked = { ...clear, tlsObstacle: 'port 6651 was closed' };
  expect(recorded(cluster(unrecorded), unrecorded, blocked)).toEqual(['settings']);
});

const hourMs = 3_600_000;
const row = (remote: string, state = '01') => `   1: 0100000A:0885 ${remote}:C000 ${state} \n`;

/** An agent that keeps nothing between two looks but its notes. Each look is so many hours after the first. */
const watcher = () => {
  let { state } = cluster();
  return async (hours: number, table = '', reports: object = { watchEnds: 1 }) => {
    const at = { ...facts().at, wall: facts().at.wall + hours * hourMs };
    const base = { ...cluster(open, {}, reports), state, at };
    const ports = { files: { read: async () => table } } as unknown as ServicePorts;
    const subject = { ...input, libraries: undefined, base, ports, ctx: within(1_000) };
    const outlook = await outlookOf(subject, ['servers']);
    for (const want of watching(input.service, base, outlook).flatMap(({ wants }) => wants))
      if (want.kind === 'do' && want.step.kind === 'state.note') state = withNotes(state, want.step.notes);
    return {
      outsiders: outlook.outsiders,
      recorded: recorded(base, open, outlook),
      said: said(base, open, outlook),
    };
  };
};

it('closes nothing until each host has watched for a day', async () => {
  const look = watcher();
  expect(await look(0, row('0200000A'))).toMatchObject({
    recorded: [],
    said: expect.stringMatching(/That waits: the agents watch for plain clients .* until /),
  });
  expect((await look(24)).recorded).toEqual([]);
  expect((await look(26, '', {})).recorded).toEqual([]);
  expect((await look(26, '', { watchEnds: facts().at.wall + 27 * hourMs })).recorded).toEqual([]);
  expect((await look(26)).recorded).toEqual(['settings', 'servers']);
});

it('remembers an outsider for a day, also one that has just left, and takes no member for one', async () => {
  const look = watcher();
  await look(0);
  const used = { outsiders: ['10.9.9.9'], recorded: ['settings'] };
  expect(await look(20, row('0200000A') + row('0909090A', '06'))).toMatchObject(used);
  expect(await look(44)).toMatchObject(used);
  expect(await look(47)).toMatchObject({ outsiders: [], recorded: ['settings', 'servers'] });
});

it('keeps requiring tokens once all brokers do, so that their options may go', () => {
  const done = { ...open, changes: ['settings', 'servers'] };
  const running = (tokens: string) => ({
    security: {
      postures: [{ accepts: { broker: 'secure', tokens }, speaks: [] }],
      settled: true,
      plainClients: [],
    },
  });
  expect(recorded(cluster(done, {}, running('secure')), done)).toEqual(['clients']);
  expect(recorded(cluster(done, {}, running('both')), done)).toEqual([]);
});

it('keeps the servers closed that the options have closed, also in a cluster that cannot spare a host', () => {
  const posture = { accepts: { zookeeper: 'secure', bookkeeper: 'secure' }, speaks: [] };
  const security = { postures: [posture], settled: true, plainClients: [] };
  expect(recorded(cluster(open, { governor: { well: false, wants: [] } }, { security }))).toEqual([
    'servers',
  ]);
});

it('holds a restart of the change-over during a pause, and no later one', () => {
  const want = runningUnit('hostkeel-zookeeper.service', [], { restart: 'governed', restartBecause: '' }, '');
  const stages = [sideStage({ service: 'zookeeper', name: 'zookeeper', timeoutMs: 1 }, [want])];
  const restartOf = (startedAt: number, more: Partial<RoleRecord>) => {
    const given = { ...cluster(), roles: recordOf(open, { once: [entry('pulsar.settings')], ...more }) };
    return heldWhilePaused(input, given, { unit: known(unit({ startedAt }), given.at) }, stages)[0]?.wants;
  };
  expect(restartOf(500, { pauses })).toMatchObject([{ restart: 'held' }]);
  expect([restartOf(500, {}), restartOf(1_500, { pauses })]).toEqual([[want], [want]]);
});

it('degrades a new cluster while an outdated agent leaves a host open', () => {
  expect(said(cluster(newOrigin(), { safeDefaults: undefined }), newOrigin())).toBe(
    'degraded: an outdated agent lets anybody into zookeeper, bookkeeper, broker on i-3',
  );
});

it('warns of brokers that admit anybody, unless their options say so', () => {
  expect(said(cluster())).toContain('the brokers admit anybody');
  expect(said(cluster(), open, clear, configWith({ tokens: 'off' }))).not.toContain('the brokers admit');
});

it('forms no plain cluster unless the options say so', async () => {
  const foundWith = (options: JsonObject) => {
    const ports = { lines: { ask: async () => ({ kind: 'refused' }) } } as unknown as ServicePorts;
    const base = cluster(open, {}, { forming: true });
    const subject = {
      ...input,
      config: configWith(options),
      libraries: undefined,
      base,
      ports,
      ctx: within(1_000),
    };
    return founding(subject, voters([1, 2, 3]));
  };
  expect(await foundWith({ functions: true })).toMatchObject({
    kind: 'refuse',
    because: expect.stringContaining('functions'),
  });
  expect(await foundWith({ functions: true, tls: 'off' })).toMatchObject({ tls: false });
});
