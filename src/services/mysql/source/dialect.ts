/** How activation, fencing and errant transactions differ in a standby cluster. Pure. */

import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import type { Dialect } from '../dialect/dialect.ts';
import { dialects } from '../dialect/index.ts';
import type { Observed } from '../observed.ts';
import { setLead } from './statements.ts';

type ReportFacts = Pick<Facts, 'peers' | 'roles'> & Partial<Pick<Facts, 'published'>>;

/** Whether the primary's last report is that of a standby. Replicas then have more of the source than it says. */
export const primaryFollows = (service: string, { peers, published }: ReportFacts): boolean =>
  [published, ...peers.map(({ status }) => status?.services)].some(
    (services = {}) => serverReport.anyAge({ services }, service).source !== undefined,
  );

export const dialectOf = (service: string, facts: ReportFacts, observed: Observed): Dialect => {
  const plain = dialects[observed.dialect];
  const { standby, leads } = lastKnown(observed.server)?.value ?? {};
  const follows = primaryFollows(service, facts);
  if (standby === undefined && leads === undefined && !follows) return plain;
  const [first = [], ...rest] = plain.closing;
  const isMembers = (gtid: string): boolean =>
    (lastKnown(facts.roles)?.value.serverIds ?? []).some(({ holder, serverId }) =>
      plain.madeBy(gtid, holder.server, [serverId]),
    );
  return {
    ...plain,
    closing: [[setLead(plain.name, false), ...first], ...rest],
    ...(standby && { makeWritable: [[setLead(plain.name, true)]] }),
    madeBy: (gtid, ...server) => plain.madeBy(gtid, ...server) || (follows && !isMembers(gtid)),
  };
};
