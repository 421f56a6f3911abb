/**
 * Members read the configuration and the secret at different times. A primary changes what exists only if they agree, so that a
 * successor with an older version neither locks clients out nor brings back a password or a privilege. Pure.
 */
import * as z from 'zod';
import type { BaseFacts } from '../../../engine/profile/profile.ts';
import type { PeerAnswer } from '../../../model/peer.ts';
import { declareReport, hasService } from '../../../model/report.ts';
import { deriveSecret, type SecretBundle } from '../../../model/secret.ts';
import { voterIds } from '../../../protocol/record/voters/listed.ts';
import { passwordTag } from '../../../tls/keys.ts';
import type { Difference } from './difference.ts';

export const declaredReport = declareReport(
  'A database with declared users, or a broker with declared tenants',
  {
    declared: z
      .record(z.string(), z.string())
      .nullable()
      .describe(
        'an id of each declaration, by `user/NAME`, `database/NAME`, `tenant/NAME` or `namespace/TENANT/NAME`; null while it cannot read the secret',
      ),
  },
);

export type Versions = { readonly [subject: string]: string } | null;

/** Keyed with `peer`, so that nobody without it can try guesses at a password. */
export const versionsBy = (
  { secrets }: Pick<BaseFacts, 'secrets'>,
  declarations: (bundle: SecretBundle) => readonly (readonly [subject: string, ...values: unknown[]])[],
): Versions => {
  if (secrets.kind !== 'known') return null;
  const key = secrets.value.credentials['peer']?.password;
  if (key === undefined) return null;
  return Object.fromEntries(
    declarations(secrets.value).map(([subject, ...values]) => [
      subject,
      passwordTag(deriveSecret(key, `hostkeel/declared/1\n${JSON.stringify(values)}`)),
    ]),
  );
};

/** Why a change of `subject` has to wait. A member that does not declare it has no objection. */
const objectionTo = (
  subject: string,
  own: Versions,
  service: string,
  { peers, roles }: Pick<BaseFacts, 'peers' | 'roles'>,
): string | undefined => {
  if (own === null) return 'this host cannot read the secret';
  const versionsIn = ({ status }: PeerAnswer) =>
    hasService(status, service) ? declaredReport.anyAge(status, service).declared : null;
  const differing = peers.filter((peer) => {
    const versions = versionsIn(peer);
    return versions && subject in versions && versions[subject] !== own[subject];
  });
  if (differing.length > 0)
    return `the configuration or the secret differs on ${differing.map(({ status, instance }) => status?.about?.hostname ?? instance).join(', ')}`;
  const voters = voterIds({ roles });
  const heard = peers.filter((peer) => voters.includes(peer.instance) && versionsIn(peer) !== null);
  return 2 * (heard.length + 1) > voters.length
    ? undefined
    : 'too few members answer and can read the secret';
};

export const withObjections = <C extends Difference>(
  changes: readonly C[],
  own: Versions,
  service: string,
  facts: Pick<BaseFacts, 'peers' | 'roles'>,
): readonly C[] =>
  changes.map((change) =>
    change.alters
      ? { ...change, objection: change.objection ?? objectionTo(change.subject, own, service, facts) }
      : change,
  );
