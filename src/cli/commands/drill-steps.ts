/** The steps of `agent drill --live`. Each waits until the cluster allows it, and measures the gap in the ledger. */

import type { Processes } from '../../host/processes/port.ts';
import { again, poll } from '../../lib/poll.ts';
import { showDuration } from '../../lib/quantity.ts';
import type { DrillServer } from '../../model/drill.ts';
import { OperatorError } from '../../model/errors.ts';
import type { OverviewMember } from '../../model/overview.ts';
import type { Objection } from '../../model/switchover.ts';
import { type Cut, cutUnit } from '../../operations/drill/cut.ts';
import { type Acknowledged, longestGap } from '../../operations/drill/ledger.ts';
import { type LiveStep, liveStepText } from '../../operations/drill/live-report.ts';
import type { DrillReport } from '../../operations/drill/report.ts';
import type { SwitchoverReport } from '../../operations/switchover/report.ts';
import type { CommandContext } from '../command.ts';
import { needDaemon, withQuery } from './daemon-client.ts';
import { stayWith, whileCut } from './drill-cut.ts';
import type { Ledger, LedgerDeps } from './drill-ledger.ts';

/** How long a step waits for the cluster to allow it, and then for commits; ms. */
const patienceMs = 120_000;

/** How long the cut waits for the killed server, which may need a whole copy; ms. */
const repairMs = 3_600_000;

export const ask = <T>(ctx: CommandContext, method: 'GET' | 'POST', path: string): Promise<T> =>
  needDaemon<T>(ctx, method, path, { deadlineMs: 60_000 });

/** Why the primary must not be killed or cut off now; empty if the cluster would survive that without a loss. */
export const againstLoss = ({ outcome, reasons, drill }: DrillReport): readonly Objection[] => {
  if (drill === undefined) return reasons;
  if (!drill.lossless)
    return [
      {
        because: 'the cluster is not lossless, so the loss of its primary could lose commits',
        remedy: 'set durability: lossless',
      },
    ];
  return outcome === 'one-writer' ? [] : [...drill.blocks, ...drill.cases.flatMap(({ blocks }) => blocks)];
};

type Adapters = LedgerDeps & { readonly processes: Pick<Processes, 'run'> };

export class Steps {
  readonly done: LiveStep[] = [];
  /** Extra rows that the cut-off server acknowledged. They count for lost commits, but not for write outages. */
  readonly stayed: Acknowledged[] = [];
  readonly #ctx: CommandContext;
  readonly #adapters: Adapters;
  readonly #ledger: Ledger;

  constructor(ctx: CommandContext, adapters: Adapters, ledger: Ledger) {
    this.#ctx = ctx;
    this.#adapters = adapters;
    this.#ledger = ledger;
  }

  /** Polls until nothing objects any more. */
  async #until(objections: () => Promise<readonly Objection[]>, ms = patienceMs): Promise<void> {
    const { clock } = this.#adapters;
    const everyMs = ms > patienceMs ? 2_000 : 500;
    await poll({ everyMs, withinMs: ms, clock, signal: this.#ctx.signal }, async (isOver) => {
      const [first] = await objections();
      if (first !== undefined && isOver()) throw new OperatorError('failed', first.because, first.remedy);
      return first && again;
    });
  }

  /** Measures the write outage up to the first row after `after` that a server matching `isNext` acknowledged. */
  async #measure(
    what: LiveStep['what'],
    from: number,
    after: number,
    isNext: (by: string) => boolean,
  ): Promise<void> {
    const { rows } = this.#ledger;
    const next = () => rows.find(({ at, by }) => at > after && isNext(by));
    await this.#until(async () =>
      next() === undefined
        ? [{ because: 'no primary has taken a commit since', remedy: 'agent status' }]
        : [],
    );
    const { at = after, by = '' } = next() ?? {};
    const step = { what, gapMs: longestGap(rows, from, at), primary: by };
    this.done.push(step);
    this.#ctx.stderr.write(`${liveStepText(step)}\n`);
  }

  async switchover(what: LiveStep['what'], to?: string, waitMs = patienceMs): Promise<void> {
    let report: SwitchoverReport | undefined;
    let from: number = 0;
    await this.#until(async () => {
      from = Date.now();
      report = await ask<SwitchoverReport>(this.#ctx, 'POST', withQuery('/switchover', { go: true, to }));
      return report.reasons;
    }, waitMs);
    await this.#measure(what, from, from, (by) => by === report?.to?.address);
  }

  /** The simulation is of the primary's loss, so it says nothing of this host's once the writes have moved. */
  async #untilSurvivable(self: OverviewMember): Promise<void> {
    await this.#until(async () => {
      const simulated = await ask<DrillReport>(this.#ctx, 'POST', '/drill');
      const primary = simulated.drill?.writer.instance ?? self.instance;
      if (primary === self.instance) return againstLoss(simulated);
      return [{ because: `${primary} has become the primary meanwhile`, remedy: 'agent failovers' }];
    });
  }

  async kill(self: OverviewMember, { unit }: DrillServer): Promise<void> {
    const ctx = this.#ctx;
    await this.#untilSurvivable(self);
    const from = Date.now();
    const argv = ['systemctl', 'kill', '--kill-whom=main', '--signal=KILL', unit];
    const { code, stderr } = await this.#adapters.processes.run(
      argv,
      {},
      { signal: ctx.signal, deadlineMs: 10_000 },
    );
    if (code !== 0)
      throw new OperatorError(
        'failed',
        `${unit} was not killed: ${stderr.trim()}`,
        `systemctl status ${unit}`,
      );
    // An answer of the dead server may still be on its way.
    await this.#measure('kill', from, Date.now() + 200, () => true);
  }

  async cut(self: OverviewMember, cut: Cut): Promise<void> {
    const { signal, stderr } = this.#ctx;
    const { clock, processes } = this.#adapters;
    if (this.done.at(-1)?.primary !== self.address) {
      stderr.write(`waiting until ${self.name} can be the primary again: agent status\n`);
      await this.switchover('switchback', self.instance, repairMs);
    }
    await this.#untilSurvivable(self);
    const from = Date.now();
    const stop = new AbortController();
    const staying = stayWith(this.#adapters, self.address ?? '', stop.signal);
    try {
      await whileCut(processes, cut, async () => {
        stderr.write(
          `${self.name} is cut off for ${showDuration(cut.ms)}; to end that: systemctl stop ${cutUnit}\n`,
        );
        await clock.sleep(cut.ms, signal);
      });
      await this.#measure('cut', from, Date.now(), () => true);
    } finally {
      stop.abort();
      this.stayed.push(...(await staying));
    }
  }
}
