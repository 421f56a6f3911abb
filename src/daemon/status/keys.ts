/** Says which values of the secret this host has applied. A rotation takes its next step by that. */
import type { Snapshot, StatusBoard } from '../../engine/cycle/snapshot.ts';
import type { KeysStatus, PeerStatus } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import { keyIds } from '../../providers/secrets/ids.ts';
import { usesOldKeys } from '../../services/reports.ts';

const appliedIn = ({ facts, outcome }: Snapshot): KeysStatus | undefined => {
  const bundle = lastKnown(facts.secrets)?.value;
  const stages = outcome.stages.filter(
    ({ result, pending }) =>
      result === 'failed' || result === 'waiting' || pending.some(({ window }) => window === undefined),
  );
  const services = Object.entries(facts.published ?? {}).filter(([, report]) => usesOldKeys(report));
  const unfinished = [...new Set([...stages.map(({ name }) => name), ...services.map(([name]) => name)])];
  return bundle && { ids: keyIds(bundle), unfinished };
};

/** Every answer to a peer has it, and it changes once a cycle. */
const applied = new WeakMap<Snapshot, KeysStatus | undefined>();

/** As of the last whole cycle: a value that was only read may not be in force yet. */
export const appliedKeys = ({ latest }: Pick<StatusBoard, 'latest'>): Pick<PeerStatus, 'keys'> => {
  if (latest === undefined) return {};
  const keys = applied.getOrInsertComputed(latest, appliedIn);
  return keys === undefined ? {} : { keys };
};
