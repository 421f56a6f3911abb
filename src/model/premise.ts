/** What "nothing is lost" assumes of a server, its settings and its clients (docs/premises.md). Pure. */

interface Breach {
  /** What it puts at risk is in the old primary's log, so that server can list it when it returns. */
  readonly isInLog?: true;
  /** The old primary may have rows that no log has, so its repair keeps its data. */
  readonly leavesRows?: true;
  /** The members' data may differ even after it has ended. */
  readonly outlasts?: true;
  /** Some commits succeed without a voter, so a gate does not stop them. Only a fence does. */
  readonly skipsWait?: true;
  /** A schema's owner asks for it in so many words, so it never degrades a cluster. */
  readonly isChosen?: true;
}

/** The ways in which a premise is broken, by the names that the option `waive` takes. */
export const breaches = {
  'outside-acknowledger': { isInLog: true, skipsWait: true },
  'commits-without-wait': { isInLog: true, skipsWait: true },
  'subscriptions-without-wait': { isInLog: true, skipsWait: true },
  'unsynced-commits': {},
  'unlogged-changes': { leavesRows: true, outlasts: true, skipsWait: true },
  'statement-logging': { leavesRows: true, outlasts: true },
  'replication-filters': { outlasts: true },
  'skipped-errors': { outlasts: true },
  'volatile-tables': { isChosen: true },
  'uncompared-data': { leavesRows: true },
  'differing-data': { leavesRows: true },
} as const satisfies { readonly [name: string]: Breach };

export type BreachName = keyof typeof breaches;

/** A newer agent may know further names. Nothing is assumed of those. */
export const breachOf = (name: string): Breach =>
  new Map<string, Breach>(Object.entries(breaches)).get(name) ?? {};

export interface BrokenPremise {
  readonly name: string;
  /** A clause about the server that has found it, without that server's name. */
  readonly because: string;
  /** What ends it: on that server's host, or on `where`. */
  readonly remedy: string;
  readonly where?: string | undefined;
  /** The option `waive` has its name. */
  readonly waived?: boolean | undefined;
}

/** As the role record keeps it, for the verdict on a change of primary. */
export interface RecordedPremise extends Pick<BrokenPremise, 'name' | 'because' | 'waived'> {
  readonly instance: string;
}

/** Somebody has decided to bear the loss. */
export const isAccepted = ({ name, waived }: Pick<BrokenPremise, 'name' | 'waived'>): boolean =>
  waived === true || breachOf(name).isChosen === true;

/** An entry of the role store has a size limit. */
const mostRecorded = 4;
const mostBytes = 240;

/** The first of each name, and those that nobody has accepted before the others. */
export const forRecord = (all: readonly RecordedPremise[]): readonly RecordedPremise[] =>
  all
    .toSorted((a, b) => Number(isAccepted(a)) - Number(isAccepted(b)))
    .filter(({ name }, index, sorted) => sorted.findIndex((one) => one.name === name) === index)
    .slice(0, mostRecorded)
    .map(({ name, instance, because, waived }) => ({
      name,
      instance,
      because: Buffer.from(because.replaceAll(/\p{Cc}/gu, ' '))
        .subarray(0, mostBytes)
        .toString(),
      ...(waived && { waived }),
    }));
