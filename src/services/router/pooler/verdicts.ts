/** The check of a pooler. Pure. */
import { lastKnown, type Reading } from '../../../model/reading.ts';
import { type CheckVerdict, defineCheck, unitStateVerdict } from '../../common/check-verdict.ts';
import type { PoolerSeen } from './observe.ts';
import { preparedProblem } from './pgbouncer.ts';
import { poolerPlacesOf } from './places.ts';
import type { Pooled } from './settings.ts';

const say = defineCheck(
  'pooler',
  'self',
  'PgBouncer runs; outside the cluster, its first user reaches the primary',
  'that the other users can log in',
);

export const poolerVerdict = (
  input: Pooled,
  seen: PoolerSeen,
  login: Reading<string> | undefined,
): CheckVerdict => {
  const unit = unitStateVerdict(say, seen.unit);
  const problem = seen.obstacle ?? seen.tls?.problem;
  if (problem) return say(unit.outcome === 'pass' ? 'degraded' : 'fail', problem.because, problem.remedy);
  if (unit.outcome !== 'pass') return unit;
  if (login?.kind === 'unknown')
    return say(
      'fail',
      'no login',
      `${login.because}; the password and the authority must be the cluster's: journalctl -u ${poolerPlacesOf(input).unitName}`,
    );
  const version = lastKnown(seen.version)?.value;
  return say(
    'pass',
    login ? `${login.value} logs in` : 'runs',
    (version && preparedProblem(version)) ?? `on port ${input.pooler.port}`,
  );
};
