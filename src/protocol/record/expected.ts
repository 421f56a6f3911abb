/** The expected number of members. The first list of voters is created only for exactly this many. */

export type Expected =
  | { readonly kind: 'ok'; readonly count: number }
  | { readonly kind: 'refuse'; readonly because: string; readonly remedy: string };

const remedy = 'set the size of the group, or cluster.expected, to 3, 5 or 7';

/** `auto` is the group's desired size. A single server must be configured explicitly. */
export const expectedMembers = (configured: 'auto' | number, desired: number): Expected => {
  const count = configured === 'auto' ? desired : configured;
  const named = configured === 'auto' ? `the group wants ${count} members` : `cluster.expected is ${count}`;
  const refuse = (why: string): Expected => ({ kind: 'refuse', because: `${named}: ${why}`, remedy });
  if (count === 1 && configured === 1) return { kind: 'ok', count };
  if (count === 1) {
    return refuse('a single member has no quorum, and is accepted only if cluster.expected is 1');
  }
  if (count % 2 === 0) {
    return refuse(
      'an even number survives no more losses than one less, and can split into halves without quorum',
    );
  }
  if (count !== 3 && count !== 5 && count !== 7) return refuse('a cluster needs 3, 5 or 7 voters');
  return { kind: 'ok', count };
};
