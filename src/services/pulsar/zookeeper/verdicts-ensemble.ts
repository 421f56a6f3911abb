/** Checks the ensemble using the reports of its members' agents, which were each made at a different time. Pure. */

import { quorumOf } from '../../../protocol/record/digest.ts';
import type { CheckVerdict } from '../../common/check-verdict.ts';
import { definePulsarCheck } from '../define-check.ts';
import { type Ensemble, type EnsembleMember, nameOfHolder } from './members.ts';

const names = (members: readonly EnsembleMember[]): string =>
  members.map(({ holder }) => nameOfHolder(holder)).join(', ');

const hasNoReport = ({ report }: EnsembleMember): boolean => report === undefined;
const leading = ({ report }: EnsembleMember): boolean => report?.mode === 'leader';

/** Two leaders in one epoch are a failure. With different epochs, one report is from before an election. */
const evaluateLeaders = (
  leaders: readonly EnsembleMember[],
  say: ReturnType<typeof definePulsarCheck>,
): CheckVerdict => {
  const epochs = new Set(leaders.map(({ report }) => report?.epoch));
  const found = `${leaders.length} leaders`;
  return epochs.size === leaders.length
    ? say(
        'degraded',
        found,
        `${names(leaders)} lead in different epochs: one of them was asked before an election`,
      )
    : say('fail', found, `${names(leaders)} each report being the leader`);
};

/** `late`: how many servers did not answer in time. */
export const evaluateEnsemble = (ensemble: Ensemble | undefined, late = 0): CheckVerdict => {
  const size = ensemble?.size ?? 0;
  const expected = ensemble === undefined ? 'an ensemble' : `${size} servers, one leader, one epoch`;
  const say = definePulsarCheck(
    'ensemble',
    'quorum',
    expected,
    'that they saw the same moment, nor that a client reaches them',
  );
  if (ensemble === undefined) return say('unknown', 'none yet', 'its first members are not agreed');
  const { members } = ensemble;
  const leaders = members.filter(leading);
  const serving = members.filter(({ report }) => report?.serving === true);
  const unreported = members.filter(hasNoReport);
  const found = `${serving.length} of ${size} serve`;
  if (leaders.length > 1) return evaluateLeaders(leaders, say);
  const isShort = serving.length < quorumOf(size) || leaders.length === 0;
  if (isShort && late > 0 && serving.length + late >= quorumOf(size))
    return say('unknown', found, `${late} did not answer in time, and may be slow`);
  if (serving.length < quorumOf(size)) {
    // Servers whose agents do not report may still be serving.
    const outcome = serving.length + unreported.length < quorumOf(size) ? 'fail' : 'unknown';
    const because = unreported.length === 0 ? 'each was asked' : `no report from ${names(unreported)}`;
    return say(outcome, found, `${quorumOf(size)} are a quorum; ${because}`);
  }
  if (leaders.length === 0) {
    const because =
      unreported.length === 0 ? 'no server reports being the leader' : `no report from ${names(unreported)}`;
    return say(unreported.length === 0 ? 'fail' : 'unknown', `${found}, no leader`, because);
  }
  if (serving.length < size) {
    const away = members.filter((m) => !serving.includes(m));
    const whom = away.length === 0 ? 'unclaimed slots' : names(away);
    return say(
      'degraded',
      found,
      `one more failure may cost the quorum; not serving or not reporting: ${whom}`,
    );
  }
  const epochs = [...new Set(members.map(({ report }) => report?.epoch))];
  if (epochs.length > 1)
    return say('degraded', `epochs ${epochs.join(', ')}`, 'an election has not finished on every server');
  return say('pass', `${found}, epoch ${epochs[0]}`, `${names(leaders)} leads`);
};

export const evaluateFollowers = (ensemble: Ensemble | undefined): CheckVerdict => {
  const others = Math.max(0, (ensemble?.size ?? 1) - 1);
  const say = definePulsarCheck(
    'followers',
    'quorum',
    `${others} followers are synchronised`,
    'that they are not a little behind at each moment',
  );
  const [leader, second] = (ensemble?.members ?? []).filter(leading);
  if (leader === undefined || second !== undefined)
    return say('unknown', 'not told', 'only the leader counts followers, and there is no single leader');
  const synced = leader.report?.synced;
  if (synced === undefined)
    return say('unknown', 'not told', `${nameOfHolder(leader.holder)} reports no count`);
  const found = `${synced} of ${others}`;
  const because = `reported by ${nameOfHolder(leader.holder)}`;
  if (synced >= others) return say('pass', found, because);
  const least = quorumOf(ensemble?.size ?? 0) - 1;
  return say(synced >= least ? 'degraded' : 'fail', found, because);
};
