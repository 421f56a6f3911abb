/** Cuts this host off from its peers for `agent drill --live --cut`, and writes to its server meanwhile. */

import type { Processes, RunResult } from '../../host/processes/port.ts';
import { messageOf } from '../../lib/message.ts';
import { repeat } from '../../lib/poll.ts';
import { ledgerSqlOf } from '../../model/drill-ledger.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Objection } from '../../model/switchover.ts';
import { type Cut, cutRules, cutUnit, cutUnitArgv, sshPorts } from '../../operations/drill/cut.ts';
import type { Acknowledged } from '../../operations/drill/ledger.ts';
import type { LedgerDeps } from './drill-ledger.ts';

type Runner = Pick<Processes, 'run'>;

/** No interrupt stops it: these commands are short, and one of them undoes the cut. */
const run = (processes: Runner, argv: readonly string[], input?: string): Promise<RunResult> =>
  processes.run(argv, input === undefined ? {} : { input }, {
    signal: new AbortController().signal,
    deadlineMs: 10_000,
  });

const firstLine = ({ stderr }: RunResult): string => stderr.trim().split('\n')[0] ?? '';

const rulesOf = async (processes: Runner, cut: Cut): Promise<string> => {
  const sockets = await run(processes, ['ss', '-Htnp']).catch(() => undefined);
  return cutRules(cut, sshPorts(sockets?.stdout ?? ''));
};

/** Why this host cannot be cut off; empty if its kernel would take the rules. Changes nothing. */
export const againstCut = async (processes: Runner, cut: Cut): Promise<readonly Objection[]> => {
  try {
    const checked = await run(processes, ['nft', '--check', '-f', '-'], await rulesOf(processes, cut));
    if (checked.code === 0) return [];
    const because = `nft rejects the firewall rules for the cut: ${firstLine(checked)}`;
    return [{ because, remedy: 'run it as root on a kernel with nf_tables, or leave out --cut' }];
  } catch (error) {
    const remedy = 'install the package nftables, whose service need not run, or leave out --cut';
    return [{ because: `the cut needs nft: ${messageOf(error)}`, remedy }];
  }
};

/** Runs `meanwhile` while this host is cut off. The cut ends with it, and by itself if this process dies. */
export const whileCut = async (
  processes: Runner,
  cut: Cut,
  meanwhile: () => Promise<void>,
): Promise<void> => {
  const failed = (result: RunResult, remedy: string): OperatorError =>
    new OperatorError('failed', `this host was not cut off: ${firstLine(result)}`, remedy);
  const rules = await rulesOf(processes, cut);
  const started = await run(processes, cutUnitArgv(cut));
  if (started.code !== 0) throw failed(started, `systemctl status ${cutUnit}`);
  try {
    const applied = await run(processes, ['nft', '-f', '-'], rules);
    if (applied.code !== 0) throw failed(applied, 'nft list ruleset');
    await meanwhile();
  } finally {
    await run(processes, ['systemctl', 'stop', cutUnit]);
  }
};

/** The numbers of the rows below, apart from the ledger's own. */
const firstStaying = 1_000_000_000;

/**
 * A client that stays with the server that is cut off, and waits for each answer until `signal` ends it. The ledger gives up
 * after seconds and moves on, so it would miss an OK that comes as the server is fenced, or after another has become writable.
 */
export const stayWith = async (
  { clock, sql, port, credential, tls, protocol }: LedgerDeps,
  by: string,
  signal: AbortSignal,
): Promise<readonly Acknowledged[]> => {
  const rows: Acknowledged[] = [];
  let n = firstStaying;
  await repeat({ everyMs: 250, signal, clock }, async () => {
    await sql
      .query({ host: by, port, credential, tls, protocol }, ledgerSqlOf(protocol).write(n), {
        signal,
        deadlineMs: 600_000,
      })
      .then(
        () => rows.push({ n, by, at: clock.now().wall }),
        () => undefined,
      );
    n += 1;
  });
  return rows;
};
