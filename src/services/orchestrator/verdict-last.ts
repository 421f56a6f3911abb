/** Checks the result of the newest recovery: one that found no successor leaves the cluster without a writer. Pure. */
import type { Reading } from '../../model/reading.ts';
import type { Recovery, TopologyInstance } from './api.ts';
import { isSeenSince } from './stamps.ts';
import { both, type Judged, judge, keyOf, say } from './verdicts.ts';

/** A failed recovery is reported until it is acknowledged, or a later epoch settles it. */
export const judgeLast = (
  recoveries: Reading<readonly Recovery[]>,
  instances: Reading<readonly TopologyInstance[]>,
): Judged =>
  judge(
    {
      check: 'last-recovery',
      level: 'quorum',
      expected: 'the newest recovery found a successor',
      doesNotProve: 'that the successor was opened',
    },
    both(recoveries, instances),
    ([list, servers]) => {
      const last = list.find((r) => r.RecoveryEndTimestamp !== '');
      if (last === undefined) return say('pass', 'none', 'no recovery has ended yet');
      const { UID, AnalysisEntry, IsSuccessful, Acknowledged, RecoveryEndTimestamp: ended } = last;
      const failed = keyOf(AnalysisEntry.AnalyzedInstanceKey);
      const what = `${AnalysisEntry.Analysis} of ${failed}`;
      if (IsSuccessful) return say('pass', what, `recovery ${UID} found one`);
      if (Acknowledged) return say('pass', what, `recovery ${UID} found none, and was acknowledged`);
      const isBack = servers.some(
        (s) => keyOf(s.Key) === failed && s.IsLastCheckValid && isSeenSince(s, ended),
      );
      return isBack
        ? say('degraded', what, `recovery ${UID} found none; ${failed} is back: acknowledge it`)
        : say('fail', what, `recovery ${UID} found none: bring ${failed} back, or promote another server`);
    },
  );
