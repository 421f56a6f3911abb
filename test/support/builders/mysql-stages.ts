/** The stages of a database server over facts by hand, and their wants in one line each. */

import type { ProfileInput } from '../../../src/engine/profile/profile.ts';
import type { Facts } from '../../../src/model/facts.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import type { LeaseView } from '../../../src/model/lease.ts';
import { known } from '../../../src/model/reading.ts';
import { describeText } from '../../../src/model/secret.ts';
import type { DesiredStage, DoWant, Want } from '../../../src/model/want.ts';
import { desired } from '../../../src/services/mysql/desired.ts';
import type { Observed, ReplicationState } from '../../../src/services/mysql/observed.ts';
import { type MysqlOptions, optionsSchema } from '../../../src/services/mysql/options.ts';
import * as by from './mysql.ts';

export const inputOf = (options: JsonObject = {}): ProfileInput<MysqlOptions> => ({
  service: 'mysql',
  options: optionsSchema.parse(options),
  config: by.config(options),
});

const stageNamed = (stages: readonly DesiredStage[], name: string): DesiredStage => {
  const found = stages.find((stage) => stage.name === name);
  if (found === undefined) throw new Error(`no stage ${name} among ${stages.map((s) => s.name).join(', ')}`);
  return found;
};

/** The server and its role. */
export const stagesOf = (
  facts: Facts,
  observed: Observed,
  options: JsonObject = {},
): readonly [DesiredStage, DesiredStage] => {
  const all = desired(inputOf(options), facts, observed);
  return [stageNamed(all, 'mysql'), stageNamed(all, 'mysql/role')];
};

/** What its role wants. */
export const roleWants = (facts: Facts, observed: Observed, options: JsonObject = {}): readonly Want[] =>
  stagesOf(facts, observed, options)[1].wants;

/** What its agent says of the record. */
export const recordStageOf = (facts: Facts, observed: Observed): DesiredStage =>
  stageNamed(desired(inputOf(), facts, observed), 'mysql/record');

/** What fences the server; undefined while nothing has to. */
export const closeStageOf = (
  facts: Facts,
  observed: Observed,
  options: JsonObject = {},
): DesiredStage | undefined =>
  desired(inputOf(options), facts, observed).find((stage) => stage.name === 'mysql/close');

/** In one line each: what is done, or why it stops. */
export const told = (list: readonly Want[]): readonly string[] =>
  list.map((want) => {
    if (want.kind === 'do') return want.step.id;
    if (want.kind === 'wait') return `wait until ${want.until}`;
    if (want.kind === 'refuse') return `refuse: ${want.because}`;
    if (want.kind === 'package') return `package ${want.anyOf.join(' or ')}`;
    return `${want.kind} ${'path' in want ? want.path : want.name}`;
  });

/** The step whose id ends so; an error that names what there is when there is none. */
export const stepOf = (list: readonly Want[], end: string): DoWant['step'] => {
  const found = list.find((want) => want.kind === 'do' && want.step.id.endsWith(end));
  if (found?.kind !== 'do') throw new Error(`no step ${end} among ${told(list).join(', ')}`);
  return found.step;
};

/** Statements of a step, secrets by name. */
export const statementsOf = (list: readonly Want[], end: string): readonly string[] => {
  const step = stepOf(list, end);
  if (!('statements' in step)) throw new Error(`${step.id} runs no SQL`);
  return step.statements.map(describeText);
};

/** What a step writes, secrets by name. */
export const contentOf = (list: readonly Want[], end: string): string => {
  const step = stepOf(list, end);
  if (step.kind !== 'file.write') throw new Error(`${step.id} writes no file`);
  return describeText(step.content);
};

/** The step's reason. */
export const becauseOf = (list: readonly Want[], end: string): string => stepOf(list, end).because;

export const waitOf = (list: readonly Want[]): Extract<Want, { kind: 'wait' }> => {
  const found = list.find((want) => want.kind === 'wait');
  if (found?.kind !== 'wait') throw new Error(`nothing is waited for: ${told(list).join(', ')}`);
  return found;
};

export const refusalOf = (list: readonly Want[]): Extract<Want, { kind: 'refuse' }> => {
  const found = list.find((want) => want.kind === 'refuse');
  if (found?.kind !== 'refuse') throw new Error(`nothing is refused: ${told(list).join(', ')}`);
  return found;
};

export const acknowledged = { incarnation: 'inc-1', epoch: 1, voters: 1 };

export const stateWith = (more: Partial<Facts['state']> = {}): Facts['state'] => ({
  ...by.facts().state,
  acknowledged,
  ...more,
});

export const heldLease: Extract<LeaseView, { kind: 'held' }> = {
  kind: 'held',
  epoch: 1,
  start: 'start-1',
  end: by.now.mono + 5_000,
  because: 'all voters',
};

/** Epoch 1 is active and i-1's, whose agent holds a lease for it; the others' agents reported that they executed `executed`. */
export const living = (self: string, more: Partial<Facts> = {}, executed = '0-1-9'): Facts =>
  by.facts(self, {
    roles: known(by.record({ writers: [by.writerEntry(1, 'i-1')], opened: [by.openedEntry(1)] }), by.now),
    peers: by.ids
      .filter((id) => id !== self)
      .map((id) => by.peer(id, { acknowledged: 1, voters: 1 }, { executed, blank: false })),
    peersAsked: by.now.mono,
    state: stateWith(),
    lease: heldLease,
    ...more,
  });

const semiSync = { wanted: 'semi-sync', commits: 'async', capable: true, acknowledges: true, stalled: false };

/** The facts of the primary i-1, whose replicas have `durability: semi-sync`. */
export const besideSemiSync = (more: Partial<Facts> = {}): Facts => {
  const report = { executed: '0-1-9', blank: false, durability: semiSync };
  const peers = ['i-2', 'i-3'].map((id) => by.peer(id, { acknowledged: 1, voters: 1 }, report));
  return living('i-1', { peers, ...more });
};

export const replicating = (more: Partial<ReplicationState> = {}): ReplicationState => ({
  host: '10.0.0.1',
  port: 3306,
  user: 'replication',
  io: 'running',
  sql: 'running',
  lagSeconds: 0,
  error: '',
  applierError: '',
  received: 'pending',
  persistent: true,
  ...more,
});

/** A blank server that listens to nobody: its role is not decided. */
export const undecided: Observed = by.observed('i-1', {
  datadir: by.marked('i-1', { decided: false }),
  server: by.server('i-1', { networking: false, serverId: 1 }),
});
