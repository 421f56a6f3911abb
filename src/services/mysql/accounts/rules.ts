/** Decides from what the members publish how strict the accounts can be, and which are no longer used. Pure. */

import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import { beganWithData } from '../../../protocol/record/epochs.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import { serviceReport } from '../../../protocol/terms/service-report.ts';
import type { LoginRow } from '../observed.ts';
import type { RoleContext } from '../replication/desired/context.ts';
import { wouldStall } from '../replication/desired/waiting.ts';
import { hasTlsByDefault, tlsModeOf } from '../tls/mode.ts';
import { isPlain, memberTlsIn, sqlClientReport } from '../tls/published.ts';
import { clientLoginsReport, loginsReport } from './published.ts';
import { type Requirement, requirementOn, strictest, weakest } from './requirement.ts';
import type { AccountRules } from './wanted.ts';

/** What a member's services publish; undefined if it does not answer. */
type Member = Facts['published'];

const membersOf = ({ published, peers }: Facts): readonly Member[] => [
  published,
  ...peers.map(({ status }) => status?.services),
];

/** A process that does not run will start with its host's current files. */
const runningClients = (member: Member): readonly Requirement[] =>
  Object.values(member ?? {})
    .filter((report) => sqlClientReport.decode(report).sqlClient !== undefined)
    .map((report) => clientLoginsReport.decode(report).logins?.presents ?? 'none');

/** Anything stricter would lock the member out. */
const allowedBy = (member: Member, service: string): Requirement => {
  const status = member && { services: member };
  const { dialect } = serverReport.anyAge(status, service);
  const own =
    dialect === undefined ? 'x509' : (loginsReport.anyAge(status, service).logins?.allows ?? 'none');
  return isPlain(member) ? 'none' : weakest([own, ...runningClients(member)]);
};

/** What the member's replication is known to meet. */
const provedBy = (member: Member): Requirement => {
  const tls = memberTlsIn(member);
  if (tls === undefined || tls.verifies === 'none' || tls.replicates === 'none') return 'none';
  return tls.presents === undefined ? 'ssl' : 'x509';
};

/** Only a server that is in the cluster has anything to lose. One that joins must meet what the others meet. */
const hasJoined = (member: Member, service: string): boolean => {
  const { readOnly, lagSeconds } = serverReport.anyAge(member && { services: member }, service);
  return readOnly === false || lagSeconds !== undefined;
};

/**
 * It rises once every member is ready, and falls as soon as this host, the first, or one that has joined says that it would be
 * locked out. Silence changes nothing.
 */
export const requirementFor = (
  members: readonly Member[],
  service: string,
  current: Requirement,
): Requirement =>
  weakest([
    strictest([current, weakest(members.map(provedBy))]),
    ...members.map((member, at) =>
      strictest([allowedBy(member, service), at === 0 || hasJoined(member, service) ? 'none' : current]),
    ),
  ]);

export const accountRules = (context: RoleContext): AccountRules => {
  const { input, facts, present } = context;
  const record = lastKnown(facts.roles)?.value;
  const current = requirementOn(present.server);
  const next = requirementFor(membersOf(facts), input.service, current);
  return {
    requires: wouldStall(context) ? weakest([current, next]) : next,
    drops: record !== undefined && (hasTlsByDefault(record) || tlsModeOf(input.options, record) !== 'off'),
    isAdopted: beganWithData(record),
  };
};

const mayUse = (member: Member, service: string, username: string): boolean =>
  loginsReport.anyAge(member && { services: member }, service).logins?.users?.includes(username) !== false ||
  serviceReport.ofEach(member).some(({ keysPending }) => keysPending) ||
  clientLoginsReport.ofEach(member).some(({ logins }) => logins?.current === false);

/** The accounts that were replaced, once every member says that it has the new logins. */
export const unusedLogins = ({ input, facts, present }: RoleContext): readonly LoginRow[] =>
  (present.server.logins ?? []).filter(
    ({ username }) =>
      !present.server.accounts.some((row) => row.username === username) &&
      !membersOf(facts).some((member) => mayUse(member, input.service, username)),
  );

/** During a rotation the account has both passwords. A replaced account stays until no member uses it. */
const isOldLoginValid = ({ facts, present }: Pick<RoleContext, 'facts' | 'present'>): boolean => {
  const credentials = lastKnown(facts.secrets)?.value.credentials ?? {};
  const isRenamed = credentials['replication']?.username !== present.server.replication?.user;
  return isRenamed || credentials['replication-other'] !== undefined;
};

/** While both logins are valid, replicas change theirs one at a time, so that another acknowledges the commits. */
export const waitsToSwitch = ({ input: { service }, facts, present }: RoleContext): boolean =>
  present.server.replication?.io === 'running' &&
  isOldLoginValid({ facts, present }) &&
  facts.peers.some(
    (peer) =>
      loginsReport.anyAge(peer.status, service).logins?.switches === true &&
      serverReport.anyAge(peer?.status, service).passive === undefined &&
      (peer.instance < present.role.self.instance ||
        serverReport.anyAge(peer?.status, service).durability?.acknowledges === false),
  );
