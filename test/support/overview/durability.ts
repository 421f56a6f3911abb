/** The check `durability` on the primary of a forced state. Its server waits for replicas unless told otherwise. */
import type { JsonObject } from '../../../src/model/json.ts';
import { known } from '../../../src/model/reading.ts';
import type { SemiSyncState, ServerState } from '../../../src/services/mysql/observed.ts';
import { durabilityVerdict } from '../../../src/services/mysql/replication/verdict-durability.ts';
import * as by from '../builders/mysql.ts';
import { inputOf } from '../builders/mysql-stages.ts';
import { inputIn, type State } from './states.ts';

const waiting: SemiSyncState = {
  active: true,
  waitsForever: true,
  acks: 1,
  replicas: 2,
  unacknowledged: 0,
  replica: false,
  acknowledges: false,
  relayMarks: [],
};

export const durabilityCheck = (
  state: State,
  semiSync: Partial<SemiSyncState> = {},
  more: Partial<ServerState> = {},
  notes: { readonly [key: string]: JsonObject } = {},
) => {
  const server = by.server('i-1', {
    readOnly: false,
    semiSyncSource: true,
    semiSync: { ...waiting, ...semiSync },
    ...more,
  });
  const observed = { ...by.observed('i-1'), server: known(server, by.now) };
  const { facts } = inputIn(state);
  const noted = { ...facts, state: { ...facts.state, notes: { ...facts.state.notes, ...notes } } };
  const verdict = durabilityVerdict(inputOf(), noted, observed, { kind: 'writer', epoch: 1 });
  return { ...verdict, line: `${verdict.outcome}: ${verdict.found}: ${verdict.because}` };
};
