/** Decodes state.json. It is validated by hand, because `agent stages` reads it and does not load zod. */
import { isFields, parseJson } from '../../lib/json.ts';
import {
  absentOr,
  areTexts,
  having,
  isBoolean,
  isNumber,
  isText,
  listOf,
  oneOf,
  recordOf,
} from '../../lib/shape.ts';
import { OperatorError } from '../../model/errors.ts';
import type { AgentState } from '../../model/state.ts';

const isUnitTrial = having({ cold: isText, hot: isText, started: isBoolean, restarts: isNumber });

const isStage = having({
  result: oneOf('completed', 'failed', 'waiting', 'skipped'),
  reason: isText,
  at: isNumber,
  failures: isNumber,
  changed: areTexts,
  trial: absentOr(having({ since: isNumber, units: recordOf(isUnitTrial) })),
});

const isNode = having({ name: isText, service: isText, dependsOn: areTexts });
const isWork = having({ ms: isNumber, running: absentOr(having({ step: isText, since: isNumber })) });
const isInstant = having({ wall: isNumber, mono: isNumber });
const isVoterList = having({
  number: isNumber,
  members: listOf(having({ instance: isText, address: isText })),
});
const isEffect = having({ at: isNumber, result: oneOf('done', 'failed') });

const isService = having({
  dependsOn: areTexts,
  units: areTexts,
  files: areTexts,
  folders: areTexts,
  found: areTexts,
  data: listOf(having({ path: isText })),
});

const fields = {
  loaded: recordOf(having({ cold: isText, hot: isText, invocation: isText })),
  stages: recordOf(isStage),
  owner: absentOr(having({ config: isText, services: areTexts })),
  graph: absentOr(listOf(isNode)),
  work: absentOr(recordOf(isWork)),
  notes: recordOf(isFields),
  members: absentOr(having({ kind: oneOf('known'), at: isInstant, value: isFields })),
  acknowledged: absentOr(having({ epoch: isNumber })),
  closed: absentOr(having({ incarnation: isText, epochs: listOf(isNumber) })),
  recordRead: absentOr(having({ incarnation: isText })),
  voters: absentOr(having({ incarnation: isText, entry: isVoterList })),
  holders: absentOr(areTexts),
  services: absentOr(recordOf(isService)),
  effects: absentOr(having({ incarnation: isText, epochs: recordOf(recordOf(isEffect)) })),
  pause: absentOr(having({ since: isNumber })),
  drain: absentOr(having({ until: isNumber })),
};

/** The state, or why the text is unusable. A `newer` file is left unchanged, and the agent does not act on it. */
export type Decoded =
  | { readonly kind: 'state'; readonly state: AgentState }
  | { readonly kind: 'newer'; readonly version: string }
  | { readonly kind: 'broken'; readonly because: string };

export const decodeState = (text: string): Decoded => {
  const value = parseJson(text);
  if (!isFields(value)) return { kind: 'broken', because: 'it is not a JSON object' };
  if (value['v'] !== 1) return { kind: 'newer', version: String(value['v']) };
  const wrong = Object.entries(fields).find(([name, check]) => !check(value[name]))?.[0];
  if (wrong !== undefined) return { kind: 'broken', because: `${wrong} has an invalid format` };
  return { kind: 'state', state: value as unknown as AgentState };
};

export const newerState = (path: string, version: string): OperatorError =>
  new OperatorError(
    'refused',
    `${path} has format version ${version}, and this agent knows version 1`,
    'run the agent version that wrote it, or a later one; the file is left as it is',
  );

export const brokenState = (path: string, because: string, copy: string): OperatorError =>
  new OperatorError(
    'refused',
    `${path} cannot be used: ${because}`,
    `a copy is kept as ${copy}; remove ${path} to start with an empty state: the agent then reads the role store before it acts`,
  );
