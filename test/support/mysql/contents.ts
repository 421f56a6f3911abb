/** What the tests of events, tables and privileges share. */

import type { Origin } from '../../../src/model/roles.ts';
import type { Verdict } from '../../../src/model/verdict.ts';
import { decodeRecord, encode } from '../../../src/protocol/record/entries.ts';
import { type LabHost, sqlPort } from './host.ts';
import type { Lab } from './lab.ts';

export const inSession = (host: LabHost, statements: readonly string[]) =>
  sqlPort.query(
    { socket: host.socket },
    statements.map((statement) => [statement]),
    { signal: new AbortController().signal, deadlineMs: 60_000 },
  );

export const verdictOf = async (host: LabHost, check: string): Promise<Verdict> => {
  const verdict = (await host.check()).find((one) => one.check === check);
  if (verdict === undefined) throw new Error(`${host.id} has no check ${check}`);
  return verdict;
};

/** The statements at the end of a verdict, as a person would copy them. */
export const remedyIn = ({ because }: Verdict): readonly string[] =>
  (/: ((?:ALTER|REVOKE) .*)$/.exec(because)?.[1] ?? 'no remedy').split('; ');

/** Rewrites how the cluster was formed. Undefined: without an origin. */
export const makeNew = ({ world }: Lab, origin: Origin | undefined): void => {
  const { writers } = decodeRecord([...world.store].map(([key, value]) => ({ key, value })));
  for (const { origin: _, ...entry } of writers) {
    const { key, value } = encode.writer(origin === undefined ? entry : { ...entry, origin });
    world.store.set(key, value);
  }
};
