/** The checks of a router. Pure. */
import { type CheckVerdict, defineCheck } from '../common/check-verdict.ts';
import { placesOf } from './haproxy.ts';
import type { Observed, Routing } from './observe.ts';
import { type Input, isOutside, upstreamOf } from './options.ts';

const sayRouter = defineCheck('router', 'self', 'HAProxy answers', 'that it has a server to route to');
const sayMembers = defineCheck(
  'members',
  'member',
  "the cluster's addresses are current",
  'that they can be reached',
);
const sayPrimary = defineCheck(
  'primary',
  'quorum',
  'one member is the primary',
  "that the database's port can be reached",
);

const primaryVerdict = (input: Input, { primary, claims, replicas }: Routing): CheckVerdict => {
  const { agentPort, serverPort, protocol } = upstreamOf(input);
  if (claims > 1)
    return sayPrimary(
      'fail',
      `${claims} primaries`,
      input.options.standby
        ? 'both clusters take writes: remove the option standby, or name a cluster that follows the first'
        : 'members has hosts of several clusters: list only one',
    );
  // MySQL's standby offers its read-only primary to routers.
  const unlessStandby = protocol === 'postgresql' ? '; a standby offers none until agent cutover' : '';
  if (primary === '')
    return sayPrimary(
      'fail',
      'no primary',
      `run agent status on a database host; if it shows a primary, let this host reach ports ${agentPort} and ${serverPort} there${unlessStandby}`,
    );
  return sayPrimary('pass', primary, `its agent says so; replicas that serve: ${replicas}`);
};

const membersVerdict = (
  { options }: Input,
  { addresses, standby }: Observed,
  primary: string,
): CheckVerdict => {
  // After a cutover the first cluster may be deleted.
  const isCutOver = standby?.kind === 'known' && standby.value.includes(primary);
  if (addresses.kind === 'unknown' && !isCutOver)
    return sayMembers('degraded', 'the last list is in use', addresses.because);
  if (standby?.kind === 'unknown')
    return sayMembers(
      'degraded',
      "the standby's are unknown",
      `${standby.because}; if that cluster is gone, remove the option standby`,
    );
  return sayMembers(
    'pass',
    [addresses, standby].flatMap((list) => (list?.kind === 'known' ? list.value : [])).join(', '),
    (options.standby ?? options).group === undefined
      ? 'the option members lists them'
      : 'the group lists them',
  );
};

export const verdictsOf = (input: Input, observed: Observed): readonly CheckVerdict[] => {
  const { standby, routing, obstacle } = observed;
  if (obstacle !== undefined) return [sayRouter('fail', obstacle.because, obstacle.remedy)];
  if (routing.kind === 'unknown')
    return [
      sayRouter(
        'fail',
        'no answer',
        `${routing.because}; see agent explain ${input.service}, and journalctl -u ${placesOf(input).unitName}`,
      ),
    ];
  const router = sayRouter('pass', 'answers', `on port ${input.options.health_port}`);
  // On the cluster's hosts the database's checks cover the rest. A host that is unhealthy for a lost primary could not
  // succeed it.
  if (!isOutside(input.options)) return [router, ...(standby ? [membersVerdict(input, observed, '')] : [])];
  return [
    router,
    membersVerdict(input, observed, routing.value.lastPrimary),
    primaryVerdict(input, routing.value),
  ];
};
