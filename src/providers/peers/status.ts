/** Decodes a peer's answer into a PeerStatus. The body is signed, but may come from another version. Pure. */
import { isFields, parseJson } from '../../lib/json.ts';
import {
  absentOr,
  areTexts,
  type Check,
  having,
  isBoolean,
  isNumber,
  isText,
  listOf,
  oneOf,
  recordOf,
} from '../../lib/shape.ts';
import type { PeerStatus } from '../../model/peer.ts';

const isCount: Check = (v) => Number.isSafeInteger(v) && Number(v) >= 0;
const isTime: Check = (v) => isCount(v) && !Number.isNaN(new Date(Number(v)).getTime());
const maybeText = absentOr(isText);
const maybeTexts = absentOr(areTexts);
const maybeCount = absentOr(isCount);
const maybeTrue = oneOf(undefined, true);

/** Effects are only displayed, so any `result` is accepted. A newer agent's value must not invalidate its answer. */
const isEffect = having({ at: isNumber, result: isText });

const isTicket = having({ instance: isText, unit: isText });
const isBan = having({ address: isText, because: isText, until: maybeCount });
const areOrders = having({ at: isNumber, spared: absentOr(isBan) });
const isObstacle = having({ because: isText, remedy: isText });
const isRecord = having({ store: isText, entries: listOf(having({ key: isText, value: isText })) });

const maybeVersion = absentOr(having({ store: isText, id: isText, at: isCount }));
const isRollout = having({
  state: isText,
  rank: maybeCount,
  loaded: maybeVersion,
  newest: maybeVersion,
  target: maybeVersion,
  outcome: absentOr(having({ result: isText, instance: isText })),
});

const isConfiguration = having({
  digests: isFields,
  unapplied: absentOr(having({ state: isText, because: isText })),
  waitsFor: maybeText,
  rejection: maybeText,
  failure: maybeText,
});

const ofCheck = { service: isText, check: isText, outcome: isText };

/** Fields that are only displayed. An invalid one is dropped, and the rest of the answer still counts. */
const shown: { readonly [K in 'about' | 'reasons' | 'serving']: Check } = {
  about: having({
    hostname: isText,
    checkedMs: maybeCount,
    image: absentOr(having({ builtAt: isTime, old: isBoolean })),
    lease: oneOf(undefined, 'held', 'lost'),
    gateFault: maybeText,
    checks: listOf(having({ ...ofCheck, level: isText, parts: maybeTexts })),
    ended: maybeTexts,
    misses: maybeTexts,
    pending: maybeTexts,
    scheduled: absentOr(listOf(having({ unit: isText, opens: isTime, closes: isTime }))),
    stages: listOf(having({ name: isText, result: isText, waitsFor: maybeText })),
  }),
  reasons: having({
    failure: maybeText,
    unfenced: maybeText,
    refused: maybeText,
    configuration: absentOr(isConfiguration),
    stages: listOf(having({ name: isText, reason: isText, remedy: maybeText })),
    forecasts: absentOr(listOf(having({ because: isText, remedy: maybeText }))),
    verdicts: listOf(having({ ...ofCheck, found: isText, because: isText, remedy: maybeText })),
  }),
  serving: having({ primary: isBoolean, replica: isBoolean, lagSeconds: absentOr(isNumber) }),
};

const readable = ({ about, reasons, serving, ...rest }: PeerStatus): PeerStatus => ({
  ...rest,
  ...(about !== undefined && shown.about(about) ? { about } : {}),
  ...(reasons !== undefined && shown.reasons(reasons) ? { reasons } : {}),
  ...(serving !== undefined && shown.serving(serving) ? { serving } : {}),
});

const fields: { readonly [K in Exclude<keyof PeerStatus, keyof typeof shown>]-?: Check } = {
  v: oneOf(1),
  signs: maybeTrue,
  safeDefaults: maybeTrue,
  instance: isText,
  address: isText,
  cluster: isText,
  incarnation: isText,
  digest: isText,
  ageMs: maybeCount,
  stableForMs: (v) => typeof v === 'number' && v >= 0,
  record: oneOf('new', 'read'),
  acknowledged: isCount,
  voters: isCount,
  lastProofMs: maybeCount,
  closedEpochs: listOf(isCount),
  holder: absentOr(having({ instance: isText, server: isText })),
  paused: maybeTrue,
  failedSwitchover: maybeCount,
  ballot: absentOr(having({ lost: maybeCount, announced: maybeCount, orders: absentOr(areOrders) })),
  notice: absentOr(having({ kind: isText, action: maybeText, time: Number.isSafeInteger })),
  inquiry: absentOr(having({ id: isText, from: isText, to: isText })),
  switchover: absentOr(having({ id: isText, to: isText, epoch: isCount })),
  keys: absentOr(having({ ids: isFields, unfinished: areTexts })),
  alerts: () => true,
  events: () => true,
  rollout: absentOr(isRollout),
  volumes: absentOr(listOf(having({ path: isText, usedBytes: isCount, obstacle: absentOr(isObstacle) }))),
  news: absentOr(having({ run: isText, number: isCount, heldMs: isCount, record: absentOr(isRecord) })),
  effects: absentOr(recordOf(recordOf(isEffect))),
  governor: absentOr(having({ well: isBoolean, wants: areTexts, ticket: absentOr(isTicket) })),
  services: recordOf(isFields),
};

const isStatus = having(fields) as (value: unknown) => value is PeerStatus;

/** The status, or why the body is not one. Fields that this version does not know are ignored. */
export const decodeStatus = (body: string): PeerStatus | { readonly because: string } => {
  const value = parseJson(body);
  if (isStatus(value)) return readable(value);
  if (isFields(value) && value.v !== 1) return { because: 'its agent uses another protocol version' };
  return { because: 'its answer is not a peer status' };
};
