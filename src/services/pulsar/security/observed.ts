/** What is observed of a service's TLS and tokens, and what its agent remembers and publishes about them. Pure. */
import * as z from 'zod';
import type { Facts } from '../../../model/facts.ts';
import { field } from '../../../model/fields.ts';
import type { NoteOf } from '../../../model/note.ts';
import { declareNote } from '../../../model/note.ts';
import { declareReport } from '../../../model/report.ts';
import { type Goal, signsTokens } from './goal.ts';
import type { Material, MaterialProblem } from './material.ts';
import { isPlain, links, type Posture, plain, postureSchema } from './posture.ts';

export const securityReport = declareReport("TLS and tokens of one of Pulsar's services", {
  security: z
    .object({
      postures: z
        .array(postureSchema)
        .describe('each that it runs with or may load after a crash, the running one first'),
      settled: field.boolean('it has come up with its present posture, so that others may rely on it'),
      plainClients: z
        .array(z.string())
        .describe('who is connected to its plain ports, when those are about to close'),
      serves: z.array(z.enum(links)).exactOptional().describe('the links on which it is a server'),
      calls: z
        .array(z.enum(links))
        .exactOptional()
        .describe('the links on which it calls services of this cluster'),
    })
    .describe('absent without TLS and tokens'),
});

export interface Security {
  /** The posture in the settings file; absent before there is one. */
  readonly written: Posture | undefined;
  /** The posture of the running process, or else the written one. */
  readonly runs: Posture | undefined;
  /** The invocation id of the process. Absent while none runs, and for a client. */
  readonly invocation: string | undefined;
  readonly onDisk: Material;
  readonly configured: Material;
  readonly problem: MaterialProblem | undefined;
  /** Addresses that are connected to the plain ports. Read only when these are about to be closed. */
  readonly plainClients: readonly string[];
  /** Its written settings ask for logins, and not by the option `tokens`. It then counts as requiring tokens. */
  readonly hasOwnLogins: boolean;
  /** The class that lets a broker take tokens of a second key is compiled. */
  readonly takesTwoKeys: boolean;
  /** It is a proxy that is to be confined. */
  readonly confined?: boolean | undefined;
}

export const postureNote = declareNote(
  '<service>.security',
  "The TLS and tokens of one of Pulsar's services",
  {
    invocation: field.text("systemd's id of the start that `runs` is of"),
    runs: postureSchema.describe('the posture that this start has loaded'),
    up: field.flag('that start has come up; until then it may still be reading its files'),
    decided: postureSchema.describe(
      'what was wanted last, which differs from the written one after a rollback',
    ),
  },
);

export type Noted = NoteOf<typeof postureNote>;

export const notedIn = (state: Pick<Facts['state'], 'notes'>, service: string): Noted =>
  postureNote(service).read(state);

/** Whether a service is to have TLS or tokens, has them, or has not quite given them up. */
export const isConcerned = (goal: Goal, written: Posture | undefined, { decided }: Noted): boolean =>
  !isPlain(goal.posture) || signsTokens(goal) || !isPlain(written ?? plain) || decided !== undefined;

/** Whether it has come up with its present posture, so that others may rely on it. */
const isSettled = (
  service: string,
  { invocation }: Security,
  { state }: Pick<Facts, 'state'>,
  isServer: boolean,
) => {
  const result = state.stages[service]?.result;
  const noted = notedIn(state, service);
  const isUp = invocation !== undefined && noted.invocation === invocation && noted.up;
  return !isServer || (isUp && result !== 'waiting' && result !== 'failed');
};

/**
 * The postures to publish. Other services must work with each of them: a crash or a reboot can load the written one at any
 * time.
 */
export const publishedSecurity = (
  service: string,
  security: Security,
  facts: Pick<Facts, 'state'>,
  isServer: boolean,
) => {
  const { runs, written, plainClients } = security;
  const all = written === undefined ? [] : [runs, written, notedIn(facts.state, service).decided];
  const postures = [
    ...new Map(all.flatMap((one) => (one ? [[JSON.stringify(one), one] as const] : []))).values(),
  ];
  return { postures, settled: isSettled(service, security, facts, isServer), plainClients };
};
