/** The fields of the daemon's answers and of its stored state that a report may contain. Pure. */
import { byName, type Filter, fields, listOf, matching, token } from './allow.ts';
import { phrases } from './phrases.ts';

const tokens = listOf(token);
/** The agent's own words for a role or state: `raft leader`. */
const words = matching(/^[a-z, -]{0,32}$/);
const gtids = matching(/^[\da-f:,\s-]*$/);

/** Like `fields`, with the known phrases of the explanation. */
const explained: typeof fields = (names, others) =>
  fields(names, { because: phrases, reason: phrases, ...others });

const checks = listOf(explained('service check level outcome delay'));
const pause = fields('since until');

const published = byName(
  fields(
    'dialect version server adopted blank readOnly replicatesFrom lagSeconds dataBytes givesCopies rebuilds halted',
    {
      executed: gtids,
      received: token,
      durability: fields('wanted capable commits acknowledges stalled fenced'),
    },
  ),
);

/** By the path on the daemon's socket. */
export const daemonFilters: { readonly [path: string]: Filter } = {
  overview: fields('cluster outcome at checkedMs epoch survives failsOver moving alone', {
    durability: fields('inForce wanted commitsWait acknowledging acks witnesses'),
    zones: fields('survives', { critical: tokens }),
    members: listOf(
      fields('instance name address zone self health primary follows streams lagSeconds lease', {
        state: words,
        note: phrases,
        parts: listOf(fields('service version', { role: words })),
      }),
    ),
    services: listOf(fields('name profile state health since restarts', { checks: fields('passed all') })),
    problems: listOf(explained('severity instance cause')),
    warnings: listOf(explained('kind instance')),
  }),
  status: fields('at durationMs converged', {
    self: explained('known ageMs instance address zone'),
    members: explained('known ageMs group incarnation desired stableForMs', {
      list: listOf(fields('id address lifecycle zone self')),
    }),
    peers: listOf(
      explained('instance address lifecycle voter heard sameList record acknowledged voters paused', {
        services: published,
      }),
    ),
    secrets: explained('known ageMs'),
    roles: explained('known ageMs epoch opened acknowledged', {
      writer: fields('instance server'),
      voters: tokens,
      lease: explained('held'),
    }),
    stages: listOf(explained('name service required result exit durationMs waitingSince')),
    checks,
    paused: pause,
    clusterPause: pause,
    refusedConfiguration: phrases,
  }),
  peer: fields('instance ageMs record acknowledged voters lastProofMs failedSwitchover', {
    closedEpochs: tokens,
    serving: fields('primary replica lagSeconds receives halted interrupted full silent'),
    services: published,
  }),
  epochs: fields('schema', {
    unread: phrases,
    waiting: phrases,
    acknowledged: listOf(fields('instance epoch')),
    epochs: listOf(
      explained('epoch holder address takeover elected lostAt claimedAt', {
        opened: fields('previousClosed at'),
        verdict: fields('kind', { transactions: gtids }),
        effects: listOf(fields('by at result', { name: (name) => token(String(name).split(' ')[0]) })),
      }),
    ),
  }),
};

export const stateFilter = fields('v', {
  stages: byName(explained('result at failures exit retryAt awaited')),
  rejected: byName(explained('at failures doubtful')),
  acknowledged: fields('incarnation epoch voters'),
  closed: fields('incarnation', { epochs: tokens }),
  services: byName(fields('erasing', { units: tokens, dependsOn: tokens })),
  pause,
  drain: pause,
});

export const hooksFilter = listOf(fields('phase at', { veto: phrases }));

export const upFilter = fields('pid', {
  services: listOf(explained('name state startedAt restarts required finished', { checks })),
  refusedConfiguration: phrases,
});
