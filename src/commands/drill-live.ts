/** `agent drill --live`: writes a ledger through two switchovers and a killed server, and checks that no row was lost. */
import { randomBytes } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type CommandContext, emit, optionFlag } from '../cli/command.ts';
import { createAdapters } from '../compose/adapters.ts';
import { ledgerMinutes, ledgerSql, ledgerUser, longestGap, missingRows } from '../failover/drill/ledger.ts';
import { Ledger } from '../failover/effects/ledger.ts';
import { messageOf } from '../lib/message.ts';
import type { DrillServer } from '../model/drill.ts';
import { type Exit, OperatorError } from '../model/errors.ts';
import type { OverviewMember, OverviewReport } from '../model/overview.ts';
import { Secret } from '../model/secret.ts';
import type { Objection } from '../model/switchover.ts';
import type { DrillReport } from '../report/drill.ts';
import { type LiveDrillReport, type LiveStep, liveDrillText, liveStepText } from '../report/live-drill.ts';
import type { SwitchoverReport } from '../report/switchover.ts';
import { needDaemon } from './daemon-client.ts';

/** How long a step waits for the cluster to allow it, and then for commits; ms. */
const patienceMs = 120_000;

const ask = <T>({ paths, signal }: CommandContext, method: 'GET' | 'POST', path: string): Promise<T> =>
  needDaemon(paths, method, path, { signal, deadlineMs: 60_000 }) as Promise<T>;

/** Why the primary's server must not be killed now; empty if the cluster would survive that without a loss. */
const againstKill = ({ outcome, reasons, drill }: DrillReport): readonly Objection[] => {
  if (drill === undefined) return reasons;
  if (!drill.lossless)
    return [
      {
        because: 'the cluster is not lossless, so a kill could lose commits',
        remedy: 'set durability: lossless',
      },
    ];
  return outcome === 'one-writer' ? [] : [...drill.blocks, ...drill.cases.flatMap(({ blocks }) => blocks)];
};

interface Plan {
  readonly report: LiveDrillReport;
  /** Absent if the drill is refused. */
  readonly on?: {
    readonly self: OverviewMember;
    readonly addresses: readonly string[];
    readonly server: DrillServer;
  };
}

const planOf = async (ctx: CommandContext): Promise<Plan> => {
  const { cluster, members } = await ask<OverviewReport>(ctx, 'GET', '/overview');
  const base = { schema: 'hostkeel/live-drill/1', cluster, at: new Date().toISOString(), steps: [] } as const;
  const refused = (reasons: readonly Objection[]): Plan => ({
    report: { ...base, outcome: 'refused', sentences: [], reasons },
  });
  const primary = members.find((member) => member.primary);
  if (primary !== undefined && !primary.self)
    return refused([
      { because: 'this host is not the primary', remedy: `on ${primary.name}: agent drill --live` },
    ]);
  const switchover = await ask<SwitchoverReport>(ctx, 'POST', '/switchover');
  const simulated = await ask<DrillReport>(ctx, 'POST', '/drill?live=yes');
  const { server } = simulated;
  if (switchover.decision !== 'plan' || primary === undefined || server === undefined)
    return refused([...switchover.reasons, ...simulated.reasons]);
  const reasons = againstKill(simulated);
  const kill = `the server of ${primary.name} is killed. If it has commits that nobody received, it is then rebuilt with a whole copy`;
  const sentences = [
    `up to 20 rows a second are written to hostkeel.drill, by a new account ${ledgerUser} that may do nothing else`,
    `the writes move to ${switchover.to?.instance} and back to ${primary.name}`,
    ...(reasons.length === 0 ? [kill] : []),
    'the primary is asked for every row that was acknowledged',
    `its agent removes the table and the account, after ${ledgerMinutes} minutes also if this command is killed`,
  ];
  const addresses = [primary, ...members.filter((member) => !member.self)].flatMap(
    ({ address }) => address ?? [],
  );
  return {
    report: { ...base, outcome: 'plan', sentences, reasons },
    on: { self: primary, addresses, server },
  };
};

type Adapters = ReturnType<typeof createAdapters>;

class Steps {
  readonly done: LiveStep[] = [];
  readonly #ctx: CommandContext;
  readonly #adapters: Adapters;
  readonly #ledger: Ledger;

  constructor(ctx: CommandContext, adapters: Adapters, ledger: Ledger) {
    this.#ctx = ctx;
    this.#adapters = adapters;
    this.#ledger = ledger;
  }

  /** Polls until nothing objects any more. */
  async #until(objections: () => Promise<readonly Objection[]>): Promise<void> {
    const { clock } = this.#adapters;
    for (const end = clock.now().mono + patienceMs; ; await clock.sleep(500, this.#ctx.signal)) {
      const [first] = await objections();
      if (first === undefined) return;
      if (clock.now().mono >= end) throw new OperatorError('failed', first.because, first.remedy);
    }
  }

  /** Ends with the first row after `after` that a server has acknowledged for which `isNext` holds. */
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

  async switchover(what: LiveStep['what'], to?: string): Promise<void> {
    const query = new URLSearchParams({ go: 'yes', ...(to === undefined ? {} : { to }) });
    let [report, from]: [SwitchoverReport | undefined, number] = [undefined, 0];
    await this.#until(async () => {
      from = Date.now();
      report = await ask<SwitchoverReport>(this.#ctx, 'POST', `/switchover?${query}`);
      return report.reasons;
    });
    await this.#measure(what, from, from, (by) => by === report?.to?.address);
  }

  async kill({ unit }: DrillServer): Promise<void> {
    const ctx = this.#ctx;
    await this.#until(async () => againstKill(await ask<DrillReport>(ctx, 'POST', '/drill')));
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
}

const objectionOf = (error: unknown): Objection =>
  error instanceof OperatorError
    ? { because: error.message, remedy: error.remedy }
    : { because: messageOf(error), remedy: 'agent status' };

/** Reads the rows back, and tells the primary's agent that the ledger may go. */
const closeLedger = async (ledger: Ledger): Promise<NonNullable<LiveDrillReport['rows']>> => {
  const counts = { acknowledged: ledger.rows.length, failed: ledger.failed };
  try {
    // Only a primary takes that row, so what is read before it is a primary's.
    const [found = []] = await ledger.ask([ledgerSql.read, ...ledgerSql.write(-1)], 10_000);
    return { ...counts, missing: missingRows(ledger.rows, new Set(found.map(({ n }) => Number(n)))) };
  } catch {
    return counts;
  }
};

const carryOut = async (
  ctx: CommandContext,
  plan: LiveDrillReport,
  on: NonNullable<Plan['on']>,
): Promise<LiveDrillReport> => {
  const adapters = createAdapters(ctx.paths, ctx.env);
  const { self, addresses, server } = on;
  // The prefix satisfies password policies.
  const password = new Secret('drill', 'once', `Aa1-${randomBytes(12).toString('hex')}`);
  await adapters.sql
    .query({ socket: server.socket }, ledgerSql.create(password), { signal: ctx.signal, deadlineMs: 10_000 })
    .catch((error: unknown) => {
      const remedy = `if another drill runs or was killed, wait: its ledger goes after ${ledgerMinutes} minutes`;
      throw new OperatorError('tempfail', `the ledger could not be made: ${messageOf(error)}`, remedy);
    });
  const ledger = new Ledger({
    ...adapters,
    addresses,
    port: server.port,
    credential: { username: ledgerUser, password },
  });
  const [stop, steps] = [new AbortController(), new Steps(ctx, adapters, ledger)];
  const writing = ledger.run(stop.signal);
  const failures: Objection[] = [];
  try {
    await steps.switchover('switchover');
    await steps.switchover('switchback', self.instance);
    if (plan.reasons.length === 0) await steps.kill(server);
  } catch (error) {
    failures.push(
      ctx.signal.aborted ? { because: 'it was interrupted', remedy: 'agent status' } : objectionOf(error),
    );
  }
  stop.abort();
  await writing;
  const rows = await closeLedger(ledger);
  const isWhole = failures.length === 0 && rows.missing !== undefined;
  const outcome = (rows.missing?.length ?? 0) > 0 ? 'lost' : isWhole ? 'nothing-lost' : 'incomplete';
  return { ...plan, outcome, reasons: [...failures, ...plan.reasons], steps: steps.done, rows };
};

const exits: { readonly [outcome in LiveDrillReport['outcome']]: Exit } = {
  plan: 'pending',
  refused: 'refused',
  'nothing-lost': 'ok',
  lost: 'failed',
  incomplete: 'unknown',
};

export const liveDrill = async (ctx: CommandContext): Promise<Exit> => {
  const { report: plan, on } = await planOf(ctx);
  if (on === undefined || !optionFlag(ctx.options, 'yes')) {
    emit(ctx, plan, () => liveDrillText(plan));
    if (on !== undefined) ctx.stderr.write('nothing was done; run it with --yes\n');
    return exits[plan.outcome];
  }
  ctx.stderr.write(`${liveDrillText(plan)}\n`);
  const file = join(ctx.paths.state, 'drills', `${plan.at.replaceAll(/[-:]|\.\d+/g, '')}.json`);
  // Before the drill: a report that cannot be kept is to cost no interruption.
  await mkdir(dirname(file), { recursive: true });
  const report = { ...(await carryOut(ctx, plan, on)), file };
  emit(ctx, report, () => liveDrillText(report));
  await writeFile(file, `${JSON.stringify(report, null, 2)}\n`);
  return exits[report.outcome];
};
