/** Rotates a key. No step is written until every member has applied the secret as it is, so members are never two steps apart. */
import type { Clock } from '../../host/clock/port.ts';
import { reveal } from '../../host/reveal.ts';
import { OperatorError } from '../../model/errors.ts';
import { derivableKeys, otherOf } from '../../model/key-names.ts';
import type { Secret } from '../../model/secret.ts';
import type { SecretEditor } from '../../providers/secrets/editors.ts';
import { keyIds } from '../../providers/secrets/ids.ts';
import { purposes } from '../../providers/secrets/parse.ts';
import type { MemberKeys } from '../../status/reports/keys.ts';
import type { KeyKind } from './kinds.ts';
import { bundleOf, exposedBy, nextEdit, type Step } from './steps.ts';

export interface RotationRequest {
  readonly key: string;
  readonly kind: KeyKind;
  /** False: only go on with a rotation that has begun. */
  readonly begins: boolean;
  /** The operator has done the key's task. */
  readonly ready: boolean;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

export interface RotationPorts {
  readonly editor: SecretEditor;
  readonly clock: Pick<Clock, 'now' | 'sleep'>;
  members(): Promise<readonly MemberKeys[]>;
  wrote(step: Step): Promise<void>;
  waits(whom: readonly string[]): void;
}

export interface Rotation {
  /** `blocked`: the time ran out before the rotation began. `waiting`: it ran out later. */
  readonly state: 'done' | 'paused' | 'waiting' | 'blocked';
  /** The steps that this run wrote. */
  readonly steps: readonly Step[];
  readonly waitingFor: readonly string[];
  /** A key that still derives from the old value. */
  readonly exposed?: string;
}

const pollMs = 1_000;

/** The members that have yet to apply this text, each with the reason. */
const behind = (
  members: readonly MemberKeys[],
  text: Secret,
  { key, kind }: RotationRequest,
): readonly string[] => {
  const wanted = keyIds(bundleOf(text, key));
  const pair = [key, otherOf(key)];
  const isReadByAll = [...purposes, ...derivableKeys].some((one) => one === key);
  if (!isReadByAll && members.every(({ keys }) => keys !== undefined && keys.ids[key] === undefined))
    throw new OperatorError(
      'refused',
      `no member reads "${key}"`,
      'run this on a host that does, or name one with --via',
    );
  return members.flatMap(({ name, keys, because }) => {
    if (keys === undefined) return [`${name}: ${because}`];
    if (!isReadByAll && keys.ids[key] === undefined) return [];
    if ([...pair, ...Object.keys(wanted)].some((one) => keys.ids[one] !== wanted[one]))
      return [`${name}: has not read this version of the secret`];
    return kind.agentsOnly || keys.unfinished.length === 0
      ? []
      : [`${name}: has not finished ${keys.unfinished.join(', ')}`];
  });
};

const valueIn = (text: Secret, key: string, name = key): string =>
  reveal([bundleOf(text, key).credentials[name]?.password ?? '']);

/** A tool that writes an earlier content of the secret ends the rotation too, but with the old value. */
const checkNotUndone = (text: Secret, key: string, old: string | undefined): void => {
  if (old !== valueIn(text, key)) return;
  throw new OperatorError(
    'failed',
    `"${key}" is not rotated: somebody has put its old value back into the secret ${text.name}`,
    'find what else writes the secret, such as Terraform, and then rotate again',
  );
};

export const rotate = async (request: RotationRequest, ports: RotationPorts): Promise<Rotation> => {
  const { key, kind, signal } = request;
  const { editor, clock } = ports;
  const end = clock.now().mono + request.timeoutMs;
  const steps: Step[] = [];
  let { begins } = request;
  let replaced: Secret | undefined;
  let old: string | undefined;
  let exposed: string | undefined;
  for (;;) {
    signal.throwIfAborted();
    const text = await editor.read();
    const { step, edited } = nextEdit(text, key, kind);
    begins &&= step === 'add';
    const after = step === 'add' && !begins ? undefined : edited();
    // Secrets Manager may still answer with the version from before a write.
    const isStale = replaced !== undefined && reveal([replaced]) === reveal([text]);
    const waitingFor = isStale
      ? [`${text.name}: does not show the last step`]
      : behind(await ports.members(), text, request);
    const result = { steps, waitingFor, ...(exposed === undefined ? {} : { exposed }) };
    if (waitingFor.length > 0) {
      if (clock.now().mono >= end) return { state: begins ? 'blocked' : 'waiting', ...result };
      ports.waits(waitingFor);
      await clock.sleep(pollMs, signal);
      continue;
    }
    if (after === undefined) {
      checkNotUndone(text, key, old);
      return { state: 'done', ...result };
    }
    if (step === (kind.taskBefore ?? 'swap') && kind.task !== undefined && !request.ready)
      return { state: 'paused', ...result };
    if (step === 'remove') exposed = exposedBy(key, bundleOf(text, key));
    old = valueIn(text, key, step === 'remove' ? otherOf(key) : key);
    await editor.write(text, after);
    replaced = text;
    begins = false;
    steps.push(step);
    await ports.wrote(step);
  }
};
