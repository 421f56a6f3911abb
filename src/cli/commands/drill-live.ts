/** `agent drill --live`: writes a ledger through switchovers, a killed server and a cut, and checks that no row was lost. */

import { randomBytes } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { createAdapters } from '../../engine/wiring/adapters.ts';
import type { Files } from '../../host/files/port.ts';
import type { SqlTls } from '../../host/sql/port.ts';
import { messageOf } from '../../lib/message.ts';
import { showDuration } from '../../lib/quantity.ts';
import type { DrillServer } from '../../model/drill.ts';
import { ledgerMinutes, ledgerSqlOf, ledgerUser } from '../../model/drill-ledger.ts';
import { type Exit, OperatorError, WrongHost } from '../../model/errors.ts';
import type { OverviewMember, OverviewReport } from '../../model/overview.ts';
import { Secret } from '../../model/secret.ts';
import type { Objection } from '../../model/switchover.ts';
import type { Cut } from '../../operations/drill/cut.ts';
import { type Acknowledged, missingRows } from '../../operations/drill/ledger.ts';
import { type LiveDrillReport, liveDrillText } from '../../operations/drill/live-report.ts';
import type { DrillReport } from '../../operations/drill/report.ts';
import type { SwitchoverReport } from '../../operations/switchover/report.ts';
import { readMemberTls } from '../../tls/member-files.ts';
import { type CommandContext, emit, needsYes, optionFlag } from '../command.ts';
import { againstCut } from './drill-cut.ts';
import { Ledger } from './drill-ledger.ts';
import { againstLoss, ask, Steps } from './drill-steps.ts';

interface Plan {
  readonly report: LiveDrillReport;
  /** Absent if the drill is refused. */
  readonly on?: {
    readonly self: OverviewMember;
    readonly addresses: readonly string[];
    readonly server: DrillServer;
    readonly cut?: Cut;
  };
}

const cutSentences = ({ name }: OverviewMember, { ms, peers }: Cut, repaired: string): readonly string[] => [
  `the writes move back to ${name}, which has up to an hour to recover`,
  `${name} is cut off from ${peers.join(', ')} for ${showDuration(ms)}, but not from clients elsewhere, SSH or AWS. The cut expires even if this command is killed. If another host takes over, ${name} is ${repaired}`,
];

const planOf = async (ctx: CommandContext, cutMs: number | undefined): Promise<Plan> => {
  const { cluster, members, source } = await ask<OverviewReport>(ctx, 'GET', '/overview');
  const base = { schema: 'hostkeel/live-drill/1', cluster, at: new Date().toISOString(), steps: [] } as const;
  const refused = (reasons: readonly Objection[]): Plan => ({
    report: { ...base, outcome: 'refused', sentences: [], reasons },
  });
  if (source !== undefined)
    return refused([
      { because: 'a live drill writes rows, and this cluster is a standby', remedy: 'agent switchover' },
    ]);
  const primary = members.find((member) => member.primary);
  if (primary !== undefined && !primary.self) {
    const because = 'this host is not the primary';
    const remedy = `on ${primary.name}: agent drill --live`;
    const { report } = refused([{ because, remedy }]);
    throw new WrongHost(primary.instance, because, remedy, () =>
      emit(ctx, report, () => liveDrillText(report)),
    );
  }
  const switchover = await ask<SwitchoverReport>(ctx, 'POST', '/switchover');
  const simulated = await ask<DrillReport>(ctx, 'POST', '/drill?live=yes');
  const { server } = simulated;
  if (switchover.decision !== 'plan' || primary === undefined || server === undefined)
    return refused([...switchover.reasons, ...simulated.reasons]);
  const reasons = againstLoss(simulated);
  const peers = members.filter((member) => !member.self).flatMap(({ address }) => address ?? []);
  const cut = cutMs === undefined ? undefined : { ms: cutMs, peers, port: server.port };
  if (cut !== undefined) {
    // The kill is only left out. The cut was asked for, so a drill without it would interrupt the clients in vain.
    const against = [...reasons, ...(await againstCut(createAdapters(ctx.paths, ctx.env).processes, cut))];
    if (against.length > 0) return refused(against);
  }
  const repaired = server.protocol === 'postgresql' ? 'rewound' : 'rebuilt from a full copy';
  const kill = `the server of ${primary.name} is killed. If it has commits that no replica received, it is then ${repaired}`;
  const sentences = [
    `up to 20 rows a second are written to hostkeel.drill, by a new account ${ledgerUser} that may do nothing else`,
    `the writes move to ${switchover.to?.instance} and back to ${primary.name}`,
    ...(reasons.length === 0 ? [kill] : []),
    ...(cut === undefined ? [] : cutSentences(primary, cut, repaired)),
    'every acknowledged row is looked up on the primary',
    `its agent removes the table and the account, after ${ledgerMinutes} minutes even if this command is killed`,
  ];
  return {
    report: { ...base, outcome: 'plan', sentences, reasons },
    on: { self: primary, addresses: [primary.address ?? [], peers].flat(), server, ...(cut && { cut }) },
  };
};

const objectionOf = (error: unknown): Objection =>
  error instanceof OperatorError
    ? { because: error.message, remedy: error.remedy }
    : { because: messageOf(error), remedy: 'agent status' };

/** Reads the rows back, and tells the primary's agent that the ledger may go. */
const closeLedger = async (
  ledger: Ledger,
  { protocol }: DrillServer,
  besides: readonly Acknowledged[],
): Promise<NonNullable<LiveDrillReport['rows']>> => {
  const ledgerSql = ledgerSqlOf(protocol);
  const rows = [...ledger.rows, ...besides];
  const counts = { acknowledged: rows.length, failed: ledger.failed };
  try {
    // Only a primary accepts the write, so the read before it also came from a primary.
    const [found = []] = await ledger.ask([ledgerSql.read, ...ledgerSql.write(-1)], 10_000);
    return { ...counts, missing: missingRows(rows, new Set(found.map(({ n }) => Number(n)))) };
  } catch {
    return counts;
  }
};

/** An operator's certificates for PostgreSQL need not name the members' addresses. */
const tlsOf = async (files: Files, { protocol, authority }: DrillServer): Promise<SqlTls | undefined> => {
  if (protocol !== 'postgresql') return readMemberTls(files);
  const ca = authority && (await files.read(authority));
  return ca === undefined ? undefined : { ca, identity: false };
};

const carryOut = async (
  ctx: CommandContext,
  plan: LiveDrillReport,
  on: NonNullable<Plan['on']>,
): Promise<LiveDrillReport> => {
  const adapters = createAdapters(ctx.paths, ctx.env);
  const { self, addresses, server, cut } = on;
  // The prefix satisfies password policies.
  const password = new Secret('drill', 'once', `Aa1-${randomBytes(12).toString('hex')}`);
  const tls = await tlsOf(adapters.files, server);
  const requires = tls === undefined ? 'none' : tls.cert === undefined ? 'ssl' : 'x509';
  await adapters.sql
    .query({ socket: server.socket }, ledgerSqlOf(server.protocol).create(password, requires), {
      signal: ctx.signal,
      deadlineMs: 10_000,
    })
    .catch((error: unknown) => {
      const remedy = `if another drill runs or was killed, wait: its table is removed after ${ledgerMinutes} minutes`;
      throw new OperatorError(
        'tempfail',
        `the table or account for the drill could not be created: ${messageOf(error)}`,
        remedy,
      );
    });
  const deps = {
    ...adapters,
    tls,
    addresses,
    protocol: server.protocol,
    port: server.port,
    credential: { username: ledgerUser, password },
  };
  const ledger = new Ledger(deps);
  const stop = new AbortController();
  const steps = new Steps(ctx, deps, ledger);
  const writing = ledger.run(stop.signal);
  const failures: Objection[] = [];
  try {
    await steps.switchover('switchover');
    await steps.switchover('switchback', self.instance);
    if (plan.reasons.length === 0) await steps.kill(self, server);
    if (cut !== undefined) await steps.cut(self, cut);
  } catch (error) {
    failures.push(
      ctx.signal.aborted
        ? { because: 'the drill was interrupted', remedy: 'agent status' }
        : objectionOf(error),
    );
  }
  stop.abort();
  await writing;
  const rows = await closeLedger(ledger, server, steps.stayed);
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

export const liveDrill = async (ctx: CommandContext, cutMs?: number): Promise<Exit> => {
  const { report: plan, on } = await planOf(ctx, cutMs);
  if (on === undefined || !optionFlag(ctx.options, 'yes')) {
    emit(ctx, plan, () => liveDrillText(plan));
    return on === undefined ? exits[plan.outcome] : needsYes(ctx);
  }
  ctx.stderr.write(`${liveDrillText(plan)}\n`);
  const file = join(ctx.paths.state, 'drills', `${plan.at.replaceAll(/[-:]|\.\d+/g, '')}.json`);
  // Before the drill, so that clients are not interrupted for a report that cannot be saved.
  await mkdir(dirname(file), { recursive: true });
  const report = { ...(await carryOut(ctx, plan, on)), file };
  emit(ctx, report, () => liveDrillText(report));
  await writeFile(file, `${JSON.stringify(report, null, 2)}\n`);
  return exits[report.outcome];
};
