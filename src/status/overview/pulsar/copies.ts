/** Whether every ledger would keep a copy after the loss of one host, by what the bookies' agents have counted. Pure. */

import { type Copies, describeWork, ledgersReport } from '../../../cluster/reports/ledgers.ts';
import { counted } from '../../../lib/style.ts';
import { hasExited, isBroken, type PulsarServer } from './servers.ts';

const reportsOf = (bookies: readonly PulsarServer[]) =>
  bookies.map(({ host, service }) => ledgersReport.fresh(host.status, service));

/** The counts are up to a cycle apart, so the worst one holds. */
export const copiesIn = (bookies: readonly PulsarServer[]): Copies | undefined =>
  reportsOf(bookies)
    .flatMap(({ copies }) => copies ?? [])
    .toSorted(
      (a, b) => b.lost - a.lost || b.unreachable - a.unreachable || b.short - a.short || b.single - a.single,
    )[0];

/** The open ledgers that any agent has counted as `weak` or `wide`. */
export const openLedgersIn = (bookies: readonly PulsarServer[], kind: 'weak' | 'wide'): Copies['weak'] =>
  reportsOf(bookies).flatMap(({ copies }) => copies?.[kind] ?? [])[0];

/** A sentence with a trailing space, or nothing. */
export const unreadableText = (copies: Copies | undefined): string => {
  const { lost = 0, unreachable = 0 } = copies ?? {};
  if (lost > 0) return `${counted(lost, 'ledger is', 'ledgers are')} LOST. `;
  return unreachable === 0 ? '' : `${counted(unreachable, 'ledger', 'ledgers')} cannot be read. `;
};

const shortageOf = (copies: Copies): string | undefined => {
  const { short, lost, unreachable, single } = copies;
  if (short > 0) return `copies are missing, with ${describeWork({ ...copies, ledgers: short })}`;
  if (lost + unreachable > 0) return 'ledgers are without a copy already';
  return single > 0 ? `${counted(single, 'ledger was', 'ledgers were')} written with one copy` : undefined;
};

/** Why a ledger might lose its last copy; false if none would; undefined if that is not reported yet. */
export const riskToCopies = (bookies: readonly PulsarServer[]): string | false | undefined => {
  const reports = reportsOf(bookies);
  const copies = copiesIn(bookies);
  if (reports.some(({ doubted }) => doubted.length > 0)) return "a bookie's copies are in doubt";
  const shortage = copies && shortageOf(copies);
  if (shortage !== undefined) return shortage;
  if (reports.some(({ underReplicated }) => underReplicated)) return 'ledgers may lack a copy';
  // ZooKeeper lists a dead bookie until its session expires, and so its copies are still counted.
  const working = bookies.filter((one) => one.host.status !== undefined && !hasExited(one) && !isBroken(one));
  const hosts = reports.flatMap((report) => report.copies?.hosts ?? []);
  if (hosts.some((id) => !working.some(({ host }) => host.member.id === id)))
    return 'a bookie with copies is out of order';
  return bookies.length === 0 || copies !== undefined ? false : undefined;
};
