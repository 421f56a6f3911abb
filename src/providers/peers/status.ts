/** Decodes a peer's answer into a PeerStatus. The body is signed, but may come from another version. Pure. */
import { isFields, parseJson } from '../../lib/json.ts';
import type { PeerStatus } from '../../model/peer.ts';

type Check = (value: unknown) => boolean;

const isText: Check = (v) => typeof v === 'string';
const isCount: Check = (v) => Number.isSafeInteger(v) && Number(v) >= 0;

const isTicket: Check = (v) => isFields(v) && isText(v.instance) && isText(v.unit);
const isGovernor: Check = (v) =>
  isFields(v) &&
  typeof v.well === 'boolean' &&
  Array.isArray(v.wants) &&
  v.wants.every(isText) &&
  (v.ticket === undefined || isTicket(v.ticket));

/** Effects are only displayed, so any `result` is accepted. A newer agent's value must not invalidate its answer. */
const isEffect: Check = (v) => isFields(v) && typeof v.at === 'number' && isText(v.result);
const isEffects: Check = (v) =>
  isFields(v) && Object.values(v).every((done) => isFields(done) && Object.values(done).every(isEffect));

const isAbsentOr =
  (check: Check): Check =>
  (v) =>
    v === undefined || check(v);
const hasTexts = (v: unknown, ...names: readonly string[]): boolean =>
  isFields(v) && names.every((name) => isText(v[name]));

const areNames = isAbsentOr((v) => Array.isArray(v) && v.every(isText));

const isBan: Check = (v) => isFields(v) && hasTexts(v, 'address', 'because') && isAbsentOr(isCount)(v.until);
const areOrders: Check = (v) => isFields(v) && typeof v.at === 'number' && isAbsentOr(isBan)(v.spared);

const isTime: Check = (v) => isCount(v) && !Number.isNaN(new Date(Number(v)).getTime());
const areScheduled = isAbsentOr(
  (v) =>
    Array.isArray(v) && v.every((one) => hasTexts(one, 'unit') && isTime(one.opens) && isTime(one.closes)),
);

const isImageAge: Check = (v) => isFields(v) && isTime(v.builtAt) && typeof v.old === 'boolean';

const isVolume: Check = (v) =>
  isFields(v) &&
  isText(v.path) &&
  isCount(v.usedBytes) &&
  (v.obstacle === undefined || hasTexts(v.obstacle, 'because', 'remedy'));

const isVersion = isAbsentOr((v) => isFields(v) && hasTexts(v, 'store', 'id') && isCount(v.at));
const isRollout: Check = (v) =>
  isFields(v) &&
  isText(v.state) &&
  isAbsentOr(isCount)(v.rank) &&
  [v.loaded, v.newest, v.target].every(isVersion) &&
  (v.outcome === undefined || hasTexts(v.outcome, 'result', 'instance'));
const isConfiguration: Check = (v) =>
  isFields(v) &&
  isFields(v.digests) &&
  (v.unapplied === undefined || hasTexts(v.unapplied, 'state', 'because')) &&
  [v.waitsFor, v.rejection, v.failure].every(isAbsentOr(isText));

const areForecasts: Check = (v) =>
  Array.isArray(v) && v.every((one) => hasTexts(one, 'because') && isAbsentOr(isText)(one.remedy));

const isRecord: Check = (v) =>
  isFields(v) &&
  isText(v.store) &&
  Array.isArray(v.entries) &&
  v.entries.every((one) => hasTexts(one, 'key', 'value'));
const isNews: Check = (v) =>
  isFields(v) && isText(v.run) && isCount(v.number) && isCount(v.heldMs) && isAbsentOr(isRecord)(v.record);

/** Fields that are only displayed. An invalid one is dropped, and the rest of the answer still counts. */
const shown: { readonly [K in 'about' | 'reasons' | 'serving']: Check } = {
  about: (v) =>
    isFields(v) &&
    isText(v.hostname) &&
    isAbsentOr(isCount)(v.checkedMs) &&
    isAbsentOr(isImageAge)(v.image) &&
    isAbsentOr((lease) => lease === 'held' || lease === 'lost')(v.lease) &&
    Array.isArray(v.checks) &&
    v.checks.every(
      (check) => hasTexts(check, 'service', 'check', 'level', 'outcome') && areNames(check.parts),
    ) &&
    areNames(v.ended) &&
    areNames(v.pending) &&
    areScheduled(v.scheduled) &&
    Array.isArray(v.stages) &&
    v.stages.every((stage) => hasTexts(stage, 'name', 'result') && isAbsentOr(isText)(stage.waitsFor)),
  reasons: (v) =>
    isFields(v) &&
    [v.failure, v.unfenced, v.refused].every(isAbsentOr(isText)) &&
    isAbsentOr(isConfiguration)(v.configuration) &&
    Array.isArray(v.stages) &&
    v.stages.every((stage) => hasTexts(stage, 'name', 'reason') && isAbsentOr(isText)(stage.remedy)) &&
    isAbsentOr(areForecasts)(v.forecasts) &&
    Array.isArray(v.verdicts) &&
    v.verdicts.every(
      (verdict) =>
        hasTexts(verdict, 'service', 'check', 'outcome', 'found', 'because') &&
        isAbsentOr(isText)(verdict.remedy),
    ),
  serving: (v) =>
    isFields(v) &&
    typeof v.primary === 'boolean' &&
    typeof v.replica === 'boolean' &&
    isAbsentOr((lag) => typeof lag === 'number')(v.lagSeconds),
};

const readable = ({ about, reasons, serving, ...rest }: PeerStatus): PeerStatus => ({
  ...rest,
  ...(about !== undefined && shown.about(about) ? { about } : {}),
  ...(reasons !== undefined && shown.reasons(reasons) ? { reasons } : {}),
  ...(serving !== undefined && shown.serving(serving) ? { serving } : {}),
});

const fields: { readonly [K in Exclude<keyof PeerStatus, keyof typeof shown>]-?: Check } = {
  v: (v) => v === 1,
  signs: isAbsentOr((v) => v === true),
  safeDefaults: isAbsentOr((v) => v === true),
  instance: isText,
  address: isText,
  cluster: isText,
  incarnation: isText,
  digest: isText,
  ageMs: (v) => v === undefined || isCount(v),
  stableForMs: (v) => typeof v === 'number' && v >= 0,
  record: (v) => v === 'new' || v === 'read',
  acknowledged: isCount,
  voters: isCount,
  lastProofMs: (v) => v === undefined || isCount(v),
  closedEpochs: (v) => Array.isArray(v) && v.every(isCount),
  holder: (v) => v === undefined || (isFields(v) && isText(v.instance) && isText(v.server)),
  paused: (v) => v === undefined || v === true,
  failedSwitchover: (v) => v === undefined || isCount(v),
  ballot: isAbsentOr(
    (v) => isFields(v) && [v.lost, v.announced].every(isAbsentOr(isCount)) && isAbsentOr(areOrders)(v.orders),
  ),
  notice: isAbsentOr(
    (v) => isFields(v) && isText(v.kind) && isAbsentOr(isText)(v.action) && Number.isSafeInteger(v.time),
  ),
  inquiry: isAbsentOr((v) => hasTexts(v, 'id', 'from', 'to')),
  switchover: isAbsentOr((v) => isFields(v) && hasTexts(v, 'id', 'to') && isCount(v.epoch)),
  keys: isAbsentOr(
    (v) => isFields(v) && isFields(v.ids) && Array.isArray(v.unfinished) && areNames(v.unfinished),
  ),
  alerts: () => true,
  events: () => true,
  rollout: isAbsentOr(isRollout),
  volumes: isAbsentOr((v) => Array.isArray(v) && v.every(isVolume)),
  news: isAbsentOr(isNews),
  effects: (v) => v === undefined || isEffects(v),
  governor: (v) => v === undefined || isGovernor(v),
  services: (v) => isFields(v) && Object.values(v).every(isFields),
};

const isStatus = (value: unknown): value is PeerStatus =>
  isFields(value) && Object.entries(fields).every(([name, check]) => check(value[name]));

/** The status, or why the body is not one. Fields that this version does not know are ignored. */
export const decodeStatus = (body: string): PeerStatus | { readonly because: string } => {
  const value = parseJson(body);
  if (isStatus(value)) return readable(value);
  if (isFields(value) && value.v !== 1) return { because: 'its agent uses another protocol version' };
  return { because: 'its answer is not a peer status' };
};
