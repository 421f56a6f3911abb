/**
 * Decides a member's next step towards its TLS mode from what the members publish. Servers offer TLS, then clients verify
 * it, then servers require it; the way back is the reverse. No step is undone because a member stops answering. Pure.
 */
import type { Authority } from '../../../tls/certificates.ts';
import type { MemberCertificate, ObservedTls, ServerTls } from './observed.ts';
import type { MemberTls, SqlClient, Verification } from './published.ts';

export interface Others {
  /** Of the other members that answer; undefined for one without TLS. */
  readonly members: readonly (MemberTls | undefined)[];
  /** The other services that log in to the servers, on any host. */
  readonly clients: readonly SqlClient[];
  readonly allAnswer: boolean;
  /** A majority answers, and the primary is among it. */
  readonly quorum: boolean;
  /** No server listens yet. */
  readonly isForming: boolean;
}

export interface TlsPlan extends ServerTls {
  readonly authorities: readonly Authority[];
  readonly certificate: MemberCertificate | undefined;
}

const isOn = ({ mode }: ObservedTls): boolean => mode === 'on' || mode === 'require';
const isVerifying = (one: Pick<SqlClient, 'verifies'> | undefined): boolean =>
  (one?.verifies ?? 'none') !== 'none';

type OwnServer = Omit<MemberTls, 'verifies'>;

const shouldVerify = (tls: ObservedTls, own: OwnServer, others: Others): boolean => {
  const did = (tls.written.verifies ?? 'none') !== 'none';
  const trusted = [...tls.authorities, ...tls.written.authorities].map(({ id }) => id);
  if (tls.mode === undefined || trusted.length === 0) return did;
  const all = [own, ...others.members];
  const hasBegun = did || others.members.some(isVerifying);
  if (hasBegun && all.some((one) => one?.requires || one?.accountsRequire)) return true;
  if (tls.mode === 'off') return did && !others.quorum;
  if (did || others.isForming || (hasBegun && !own.plain)) return true;
  const isReady = (one: OwnServer | undefined): boolean =>
    one !== undefined &&
    !one.leaves &&
    one.serves.length > 0 &&
    one.serves.every((id) => trusted.includes(id));
  return others.allAnswer && all.every(isReady);
};

/** How this host's clients verify the servers. */
export const decideVerification = (tls: ObservedTls, own: OwnServer, others: Others): Verification => {
  if (!shouldVerify(tls, own, others)) return 'none';
  const mayBeUnnamed = tls.written.verifies === 'authority' && !others.allAnswer;
  return mayBeUnnamed || [own, ...others.members].some((one) => one?.unnamed) ? 'authority' : 'identity';
};

type Party = SqlClient & Partial<MemberTls>;

/** A new authority waits for the members that answer. One that is down reads the secret when it returns. */
const chooseCertificate = (tls: ObservedTls, parties: readonly Party[], quorum: boolean) => {
  const {
    certificates,
    written: { certificate: current },
  } = tls;
  const [main] = certificates;
  if (main === undefined) return current;
  const renewed =
    certificates.find(({ id, isNamed }) => id === current?.id && (isNamed || !current.isNamed)) ?? current;
  if (renewed === main || (renewed !== undefined && !quorum)) return renewed;
  const isAccepted = ({ id, isNamed }: MemberCertificate): boolean =>
    parties
      .filter(isVerifying)
      .every(
        ({ trusts, verifies, replicates }) =>
          (trusts.length === 0 || trusts.includes(id)) &&
          (isNamed || ![verifies, replicates].includes('identity')),
      );
  return [main, ...(renewed === undefined ? certificates : [renewed])].find(isAccepted) ?? main;
};

/** A former authority stays while a certificate of it is in use. The order is fixed, so that a swap changes no file. */
const chooseAuthorities = (
  tls: ObservedTls,
  parties: readonly Party[],
  quorum: boolean,
): readonly Authority[] => {
  const used = [
    tls.written.certificate?.id,
    ...parties.flatMap(({ serves = [], presents }) => [...serves, presents]),
  ];
  const kept = tls.written.authorities.filter(
    ({ id }) => !quorum || tls.problem !== undefined || used.includes(id),
  );
  const byId = new Map([...kept, ...tls.authorities].map((one) => [one.id, one]));
  return [...byId.values()].toSorted((a, b) => (a.id < b.id ? -1 : 1));
};

const shouldOffer = (
  tls: ObservedTls,
  own: MemberTls,
  others: Others,
  parties: readonly Party[],
): boolean => {
  if (isOn(tls) || [own, ...others.members].some(isVerifying)) return true;
  const isUsed = parties.some((one) => isVerifying(one) || (one.replicates ?? 'none') !== 'none');
  return tls.written.offers && (tls.mode === undefined || isUsed || !others.allAnswer);
};

const shouldRequire = (
  { mode, written }: ObservedTls,
  others: Others,
  parties: readonly Party[],
): boolean => {
  if (mode !== 'require') return mode === undefined && written.requires;
  if (written.requires || others.isForming || others.members.some((one) => one?.requires)) return true;
  const isReady = (one: Party): boolean => isVerifying(one) && one.replicates !== 'none' && !one.leaves;
  return others.allAnswer && !others.members.includes(undefined) && parties.every(isReady);
};

export const decideTls = (tls: ObservedTls, own: MemberTls, others: Others): TlsPlan => {
  const parties = [own, ...others.members.filter((one) => one !== undefined), ...others.clients];
  const certificate = chooseCertificate(tls, parties, others.quorum);
  // Only the option lowers the mode. A server that has lost its certificate waits for another.
  const mayOffer = certificate !== undefined || (tls.written.offers && tls.mode !== 'off');
  const offers = mayOffer && shouldOffer(tls, own, others, parties);
  return {
    certificate,
    authorities: chooseAuthorities(tls, parties, others.quorum),
    offers,
    requires: offers && shouldRequire(tls, others, parties),
  };
};
