/** Parses Orchestrator's timestamps. One answer can have two formats (recorded); the one without a zone is UTC too. Pure. */

/** Unix ms; NaN when there is no timestamp. */
export const stampMs = (stamp: string): number =>
  Date.parse(/^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d$/.test(stamp) ? `${stamp.replace(' ', 'T')}Z` : stamp);

/** Whether the server was reached after `stamp`. Both times are one host's, in whole seconds, so a tie proves nothing. */
export const isSeenSince = ({ LastSeenTimestamp }: { readonly LastSeenTimestamp: string }, stamp: string) =>
  !(stampMs(LastSeenTimestamp) <= stampMs(stamp));
