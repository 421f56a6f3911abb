/**
 * Finds the topics whose broker may look for entries on the wrong bookies. The writer of a ledger does not watch its metadata,
 * so it does not learn that the entries were copied elsewhere.
 */
import { batches } from '../../../../lib/batches.ts';
import type { ReadZnodes } from '../../bookkeeper/copies/ledgers.ts';
import { parseLedger } from '../../bookkeeper/ledger.ts';
import { isCompressed, managedLedgerOf } from '../../loss/topic-metadata.ts';
import { decodeMessage } from '../../protobuf.ts';
import { ledgerPathOf } from '../canary-ledgers.ts';

/** A topic's list of ledgers may have a megabyte. */
const perSession = 30;

const listOf = (topic: string): string => `/managed-ledgers/${managedLedgerOf(topic)}`;

const currentLedgerIn = (list = ''): string | undefined => {
  const info = Buffer.from(list, 'latin1');
  const last = isCompressed(info) ? undefined : decodeMessage(info).all(1).at(-1);
  const id = last && decodeMessage(last).integer(1);
  return id === undefined ? undefined : ledgerPathOf(id);
};

/** Entries are copied only from a closed ledger, or from a segment before the last. */
const mayBeCopied = (metadata = ''): boolean => {
  const ledger = parseLedger(metadata);
  return ledger !== undefined && (ledger.entries !== undefined || ledger.segments.length > 1);
};

export const outdatedAmong = async (
  loaded: readonly string[],
  read: ReadZnodes,
): Promise<readonly string[]> => {
  const found: string[] = [];
  for (const topics of batches(loaded, perSession)) {
    const lists = await read({ data: topics.map(listOf), binary: true });
    const paths = topics.map((topic) => currentLedgerIn(lists.data[listOf(topic)]));
    const { data } = await read({ data: paths.filter((path) => path !== undefined), binary: true });
    found.push(...topics.filter((_, at) => mayBeCopied(data[paths[at] ?? ''])));
  }
  return found;
};
