/** The table of hook phases: which of Orchestrator's hook lists calls each, and what our exit code may do there. */

export interface Phase {
  readonly name: string;
  /** The key in orchestrator.conf.json. */
  readonly list: string;
  readonly about: string;
  /** What Orchestrator does with a non-zero exit (recordings of 3.2.6). */
  readonly nonZero: 'delays' | 'aborts' | 'logged';
  /** What exit 4 stops, besides any takeover that gets as far as a recovery (the veto rule in docs/internals/protocol.md). Everything else exits 0. */
  readonly veto: 'never' | 'takeover' | 'recovery';
  /** The ORC_ values that an event of this phase requires. Every recording has them. */
  readonly needs: readonly string[];
}

const failure = ['FAILURE_TYPE', 'FAILED_HOST', 'FAILED_PORT', 'FAILURE_CLUSTER'] as const;
const successor = ['SUCCESSOR_HOST', 'SUCCESSOR_PORT'] as const;
const recovery = [...failure, 'RECOVERY_UID'] as const;

const logged = { nonZero: 'logged', veto: 'never' } as const;

export const phases: readonly Phase[] = [
  {
    name: 'detection',
    list: 'OnFailureDetectionProcesses',
    about: 'a failure was seen, also without a recovery',
    nonZero: 'delays',
    veto: 'never',
    needs: recovery,
  },
  {
    name: 'pre-graceful',
    list: 'PreGracefulTakeoverProcesses',
    about: 'somebody has asked for a graceful takeover',
    nonZero: 'aborts',
    veto: 'takeover',
    // There is no UID yet.
    needs: [...failure, ...successor],
  },
  {
    name: 'pre',
    list: 'PreFailoverProcesses',
    about: 'a recovery starts; there is no successor yet',
    nonZero: 'aborts',
    veto: 'recovery',
    needs: recovery,
  },
  {
    name: 'post-master',
    list: 'PostMasterFailoverProcesses',
    about: "a dead master's successor was chosen",
    ...logged,
    needs: [...recovery, ...successor],
  },
  {
    name: 'post-intermediate',
    list: 'PostIntermediateMasterFailoverProcesses',
    about: 'an intermediate master was recovered; the primary did not move',
    ...logged,
    needs: [...recovery, ...successor],
  },
  {
    name: 'post',
    list: 'PostFailoverProcesses',
    about: 'after either of the two above',
    ...logged,
    needs: [...recovery, ...successor],
  },
  {
    name: 'post-unsuccessful',
    list: 'PostUnsuccessfulFailoverProcesses',
    about: 'no successor was found',
    ...logged,
    needs: recovery,
  },
  {
    name: 'post-graceful',
    list: 'PostGracefulTakeoverProcesses',
    about: 'a graceful takeover ended',
    ...logged,
    needs: [...recovery, ...successor],
  },
  {
    name: 'take-master',
    list: 'PostTakeMasterProcesses',
    about: 'a replica took its master; the hosts are host:port',
    ...logged,
    needs: ['FAILED_HOST', 'SUCCESSOR_HOST'],
  },
];

export const phaseOf = (name: string): Phase | undefined => phases.find((p) => p.name === name);

const effects = {
  delays: 'delays the recovery by a tick',
  aborts: 'stops it',
  logged: 'is logged',
} as const;

const exits = {
  never: '0',
  takeover: '4',
  recovery: '4 in a takeover, or while a veto is declared, else 0',
} as const;

/** The table shown in `--help`: a header, then one row per phase. */
export const policyTable = (): readonly (readonly string[])[] => [
  ['phase', 'when', 'a non-zero exit', 'exits with'],
  ...phases.map((p) => [p.name, p.about, effects[p.nonZero], exits[p.veto]]),
];
