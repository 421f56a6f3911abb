/** Joins the census with the bookies as they are now. Status, checks, restarts and drains all go by this. Pure. */
import { type Copies, ledgersReport } from '../../../../cluster/reports/ledgers.ts';
import type { BaseFacts, ProfileInput } from '../../../../engine/profile/profile.ts';
import type { Published } from '../../../../model/report.ts';
import { bookieReport } from '../../reports.ts';
import { holderOf, lostBecause } from '../holders.ts';
import { bookieOn, type Observed } from '../observed.ts';
import { isRegistered, type Registry, registryOf } from '../registry.ts';
import { firstTopics, type LedgerGroup } from './census.ts';
import { workOf } from './pace.ts';
import { conditionOf, type Standing, type StandingOf } from './standing.ts';

export type Subject = Omit<ProfileInput<unknown>, 'options'>;

export interface LedgerView {
  readonly registry: Registry;
  readonly standingOf: StandingOf;
  readonly doubted: readonly string[];
  /** Undefined until the ledgers are counted. */
  readonly groups: readonly LedgerGroup[] | undefined;
  /** `groups` has every ledger of the bookies that take no writes. */
  readonly isComplete: boolean;
  readonly rate: number | undefined;
}

export const groupsOn = ({ groups = [] }: LedgerView, id: string): readonly LedgerGroup[] =>
  groups.filter(({ named }) => named.includes(id));

/** Undefined while ZooKeeper does not serve. */
export const ledgerViewOf = (
  subject: Subject,
  facts: BaseFacts,
  {
    zookeeper: { nodes },
    volumes,
    doubt,
    count,
    kept,
  }: Pick<Observed, 'zookeeper' | 'volumes' | 'doubt' | 'count' | 'kept'>,
): LedgerView | undefined => {
  if (nodes === undefined) return undefined;
  const own = bookieOn(volumes);
  const registry = registryOf(nodes, own);
  const reports = [
    { bookie: own, doubt: doubt !== undefined, kept: kept?.order.bookie },
    ...facts.peers.map(({ status }) => ({
      ...bookieReport.anyAge(status, subject.service),
      ...ledgersReport.anyAge(status, subject.service),
    })),
  ];
  const standing = (id: string): Standing => {
    // The registration of a terminated host's bookie lasts until its session expires.
    if (
      !reports.some((one) => one.kept === id) &&
      lostBecause(subject, facts, registry, own, id) !== undefined
    )
      return 'gone';
    if (!isRegistered(id, registry)) return 'down';
    return reports.some((one) => one.bookie === id && one.doubt) ? 'doubted' : 'up';
  };
  const all = [...registry.known, ...registry.writable, ...registry.readOnly];
  const standings = new Map([...new Set(all)].map((id) => [id, standing(id)]));
  // An older census may name a bookie that has since been emptied and decommissioned.
  const isUsable =
    count?.isCurrent || count?.groups.every(({ named }) => named.every((id) => standings.has(id)));
  return {
    registry,
    standingOf: (id) => standings.get(id) ?? 'gone',
    doubted: registry.known.filter((id) => standings.get(id) === 'doubted'),
    groups: isUsable ? count?.groups : undefined,
    isComplete: count?.isCurrent === true && count.unread === 0,
    rate: count?.rate,
  };
};

/** Whether the census has every ledger that may lack a copy. Brokers go on writing to a bookie for as long as it is listed. */
export const isConclusive = ({ registry, standingOf, groups, isComplete }: LedgerView): boolean =>
  groups !== undefined &&
  registry.known.every((id) => standingOf(id) === 'up' || (isComplete && !registry.writable.includes(id)));

const openIn = (groups: readonly LedgerGroup[]): Copies['weak'] => {
  const open = groups.flatMap((group) => group.open ?? []);
  const [topic] = firstTopics(open.flatMap(({ topics }) => topics));
  const ledgers = open.reduce((sum, one) => sum + one.ledgers, 0);
  return ledgers === 0 ? undefined : { ledgers, ...(topic !== undefined && { topic }) };
};

const acknowledgesOneCopy = ({ sets, slack }: LedgerGroup): boolean =>
  slack > 0 && sets.some((set) => set.length - slack === 1);

/** Undefined if the census finds nothing wrong, and cannot prove that. */
export const copiesOf = (service: string, facts: BaseFacts, view: LedgerView): Copies | undefined => {
  const { groups = [], standingOf, registry, rate } = view;
  const {
    whole = [],
    short = [],
    unreachable = [],
    lost = [],
  } = Object.groupBy(groups, (group) => conditionOf(group, standingOf));
  if (whole.length === groups.length && !isConclusive(view)) return undefined;
  const { ledgers, ...work } = workOf(short, rate);
  const weak = openIn(groups.filter(acknowledgesOneCopy));
  const wide = openIn(groups.filter(({ ensemble }) => ensemble >= registry.writable.length));
  return {
    short: ledgers,
    ...work,
    unreachable: workOf(unreachable).ledgers,
    lost: workOf(lost).ledgers,
    topics: firstTopics((lost.length > 0 ? lost : unreachable).flatMap(({ topics }) => topics)),
    single: workOf(whole.filter(({ sets }) => sets.some((set) => set.length === 1))).ledgers,
    ...(weak && { weak }),
    ...(wide && { wide }),
    hosts: registry.known.flatMap((id) => (standingOf(id) === 'up' && holderOf(service, facts, id)) || []),
  };
};

export const publishCopies = (subject: Subject, facts: BaseFacts, observed: Observed): Published => {
  const view = ledgerViewOf(subject, facts, observed);
  return ledgersReport.write({
    copies: (view && copiesOf(subject.service, facts, view)) ?? null,
    underReplicated: view?.registry.underReplicated || undefined,
    doubted: view?.doubted.length ? view.doubted : undefined,
    kept: observed.kept?.order.bookie,
  });
};
