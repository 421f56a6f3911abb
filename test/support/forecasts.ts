/** Types the remedies of forecasts into a shell, against a single server that has no agent. */
import { must } from '../../lab/bed/run.ts';
import type { CheckVerdict } from '../../src/services/common/check-verdict.ts';

/** Stands for `agent sql SERVICE`, with the client in "$@" and its option for a statement in $execute. */
const agentSql = `client=("$@")
agent() {
  [ "$1" = sql ] || return 64
  shift 2
  local words=()
  while [ "$1" = -e ]; do words+=("$execute" "$2"); shift 2; done
  [ $# = 0 ] || shift
  "\${client[@]}" "\${words[@]}" "$@"
}`;

export const typeRemedy = (
  remedy: string | undefined,
  client: readonly string[],
  execute: string,
): Promise<string> =>
  must(['bash', '-c', `execute=${execute}\n${agentSql}\n${remedy ?? 'false'}`, 'bash', ...client], {
    timeoutMs: 120_000,
  });

export const verdictNamed = (verdicts: readonly CheckVerdict[], check: string): CheckVerdict => {
  const verdict = verdicts.find((one) => one.check === check);
  if (verdict === undefined) throw new Error(`there is no check ${check}`);
  return verdict;
};

export const unhurried = () => ({ signal: new AbortController().signal, deadlineMs: 60_000 });

export const eventually = { timeout: 60_000, interval: 100 };
