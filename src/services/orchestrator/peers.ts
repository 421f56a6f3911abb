/** Compares raft's peers with the voters. */

export interface PeerDifference {
  /** Voters that raft does not have, `address:port`, sorted. */
  readonly missing: readonly string[];
  /** Peers of raft that are no voters. */
  readonly extra: readonly string[];
}

const withPort = (peer: string, port: number): string => (peer.includes(':') ? peer : `${peer}:${port}`);

/** Order and a missing port do not matter. */
export const comparePeers = (
  wanted: readonly string[],
  found: readonly string[],
  port: number,
): PeerDifference => {
  const want = new Set(wanted.map((p) => withPort(p, port)));
  const have = new Set(found.map((p) => withPort(p, port)));
  return {
    missing: [...want].filter((p) => !have.has(p)).toSorted(),
    extra: [...have].filter((p) => !want.has(p)).toSorted(),
  };
};

export const differs = ({ missing, extra }: PeerDifference): boolean => missing.length + extra.length > 0;

export const describePeers = ({ missing, extra }: PeerDifference): string => {
  const parts = [
    ...(missing.length === 0 ? [] : [`raft lacks ${missing.join(', ')}`]),
    ...(extra.length === 0 ? [] : [`raft has ${extra.join(', ')}, which no voter list names`]),
  ];
  return parts.length === 0 ? 'the peers of raft are the voters' : parts.join('; ');
};
