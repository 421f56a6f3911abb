/** Gathers the input of the TLS decisions from the facts, and builds what this member publishes. Pure. */
import * as z from 'zod';
import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { sha256 } from '../../../lib/sha256.ts';
import type { Facts } from '../../../model/facts.ts';
import { field } from '../../../model/fields.ts';
import { declareNote } from '../../../model/note.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Published } from '../../../model/report.ts';
import { highestClaim } from '../../../protocol/record/epochs.ts';
import { serviceReport } from '../../../protocol/terms/service-report.ts';
import { accountsNeedTls, requirementOn } from '../accounts/requirement.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { decideTls, decideVerification, type Others, type TlsPlan } from './decide.ts';
import type { ObservedTls, WrittenTls } from './observed.ts';
import { type MemberTls, memberTlsIn, serverTlsReport, sqlClientsIn } from './published.ts';

type Seen = BaseFacts & Pick<Facts, 'published'>;

export const loadedNote = declareNote(
  '<service>.tls',
  'The last reload of TLS; MariaDB does not say over its socket which certificate it has',
  {
    digest: field.text('of the files'),
    serves: z.array(z.string()).describe('the authority of the certificate'),
    trusts: z.array(z.string()).describe('the authorities that it trusts'),
    until: field.number('when the certificate expires, Unix ms'),
  },
);
type Loaded = z.output<z.ZodObject<typeof loadedNote.fields>>;

export const loadedFrom = ({
  authorities,
  certificate,
}: Pick<WrittenTls, 'authorities' | 'certificate'>): Loaded => {
  const trusts = authorities.map(({ id }) => id);
  const digest = sha256([certificate?.chain, ...trusts].join()).slice(0, 16);
  return {
    digest,
    trusts,
    serves: certificate === undefined ? [] : [certificate.id],
    until: certificate?.valid[1] ?? 0,
  };
};

const othersOf = ({ options }: Input, { peers, members, roles, published }: Seen): Others => {
  const record = lastKnown(roles)?.value;
  const primary = record && highestClaim(record)?.holder.instance;
  // An agent that has just started answers before it has observed its services.
  const silent = peers.filter(({ status }) => Object.keys(status?.services ?? {}).length === 0);
  const answers = peers.filter((peer) => !silent.includes(peer)).map(({ status }) => status?.services);
  const isListed = lastKnown(members) !== undefined;
  return {
    members: answers.map(memberTlsIn),
    clients: [published, ...answers].flatMap(sqlClientsIn),
    allAnswer: isListed && silent.length === 0,
    quorum:
      isListed && answers.length >= silent.length && silent.every(({ instance }) => instance !== primary),
    isForming: record?.opened.length === 0 && !options.adopt,
  };
};

const servedBy = (tls: ObservedTls, { server }: Observed, loaded: Loaded | undefined): readonly string[] => {
  const { written } = tls;
  const next = written.certificate ?? tls.certificates[0];
  const ids = [...new Set([...(next === undefined ? [] : [next.id]), ...(loaded?.serves ?? [])])];
  // A server that does not answer may still run without the certificate.
  if (server.kind === 'unknown') return (written.verifies ?? 'none') === 'none' ? [] : ids;
  return !server.value.networking || (server.value.offersTls && written.offers) ? ids : [];
};

const ownServer = (
  tls: ObservedTls,
  observed: Observed,
  loaded: Loaded | undefined,
): Omit<MemberTls, 'verifies'> => {
  const { written } = tls;
  const server = lastKnown(observed.server)?.value;
  const { replication } = server ?? {};
  const certificate = written.certificate ?? tls.certificates[0];
  // An own certificate for a former address is replaced at once.
  const isOwn = written.authorities.some((one) => one.isOwn && one.id === written.certificate?.id);
  const presents = certificate?.isClient && (replication === undefined || replication.tls?.presents);
  return {
    serves: servedBy(tls, observed, loaded),
    trusts: written.authorities.map(({ id }) => id).filter((id) => loaded?.trusts.includes(id) ?? true),
    unnamed: [isOwn ? undefined : written.certificate, ...tls.certificates].some(
      (one) => one?.isNamed === false,
    ),
    requires: written.requires || server?.requiresTls === true,
    leaves: tls.mode === 'off',
    ...(server?.networking && !server.offersTls && { plain: true }),
    ...(server && accountsNeedTls(server) && { accountsRequire: true }),
    ...(replication && { replicates: replication.tls?.verifies ?? 'none' }),
    ...(presents && tls.certificates.every(({ isClient }) => isClient) && { presents: certificate.id }),
  };
};

export interface TlsState extends ObservedTls {
  readonly own: MemberTls;
  readonly plan: TlsPlan;
  /** Undefined before the first reload, and unless the server runs with its certificate. */
  readonly loaded: Loaded | undefined;
}

/** A certificate that is only for servers would lock this member out of accounts that ask for one. */
const usableTls = ({ tls, server }: Observed): ObservedTls | undefined => {
  if (!tls?.written.certificate?.isClient || tls.certificates.every(({ isClient }) => isClient)) return tls;
  if (server.kind === 'known' && requirementOn(server.value) !== 'x509') return tls;
  const problem = {
    because: 'the new certificate lacks the extended key usage clientAuth, and members log in with it',
    remedy: 'get one that has it, or set accounts_require: ssl',
  };
  return { ...tls, authorities: [], certificates: [], problem };
};

export const tlsStateOf = (input: Input, facts: Seen, observed: Observed): TlsState | undefined => {
  const tls = usableTls(observed);
  if (tls === undefined) return undefined;
  const loaded = lastKnown(observed.server)?.value.offersTls && loadedNote(input.service).whole(facts.state);
  const others = othersOf(input, facts);
  const { presents, ...server } = ownServer(tls, observed, loaded);
  const verifies = decideVerification(tls, server, others);
  const own = { ...server, verifies, ...(verifies !== 'none' && presents !== undefined && { presents }) };
  return { ...tls, own, loaded, plan: decideTls(tls, own, others) };
};

/** Whether the server has yet to take up, or to give up, an authority. */
export const isRotating = ({ own, authorities, certificates: [main] }: TlsState): boolean =>
  own.serves.some((id) => id !== main?.id) ||
  own.trusts.join() !== [...new Set(authorities.map(({ id }) => id))].toSorted().join();

export const publishTls = (input: Input, facts: Seen, observed: Observed): Published => {
  const state = tlsStateOf(input, facts, observed);
  if (state === undefined) return {};
  return {
    ...serverTlsReport.write({ serverTls: state.own }),
    ...(isRotating(state) && serviceReport.write({ keysPending: true })),
  };
};
