/** `agent check [SERVICE…]`: health checks, now. */

import { existsSync } from 'node:fs';
import type { Assembly } from '../../daemon/wiring/assembly.ts';
import { openAgent } from '../../daemon/wiring/open.ts';
import { runChecks } from '../../engine/checks.ts';
import { type BoundService, bindServices } from '../../engine/profile/bind.ts';
import { styled } from '../../lib/style.ts';
import { commandStartupMs } from '../../model/call.ts';
import { hasPeers } from '../../model/config.ts';
import { type Exit, withoutCluster } from '../../model/errors.ts';
import { replicatedIn } from '../../model/replicated.ts';
import type { Verdict } from '../../model/verdict.ts';
import { profiles } from '../../services/index.ts';
import { failoverVerdict } from '../../status/overview/health.ts';
import { startingOverview } from '../../status/overview/index.ts';
import {
  type CheckReport,
  checkExit,
  checkReport,
  checkText,
  clusterReport,
} from '../../status/reports/check.ts';
import { checkFormats } from '../../status/reports/check-formats.ts';
import { checkName } from '../../status/reports/unknown-name.ts';
import type { UpReport } from '../../up/types.ts';
import { type Command, type CommandContext, emit, flag, optionFlag, optionText, valued } from '../command.ts';
import { askOverview } from './daemon-client.ts';
import { askUp, homeOption } from './up-status.ts';

/**
 * Asks the daemon whether a failover would succeed. Only the primary's host reports this, unless `anywhere` is set for a
 * check of the whole cluster. So one unhealthy replica raises only one alarm besides its own.
 */
const checkFailover = async (
  ctx: CommandContext,
  service: string,
  anywhere: boolean,
): Promise<readonly Verdict[]> => {
  const began = performance.now();
  const seen = await askOverview(ctx).catch(() => undefined);
  const isPrimary = seen?.members.some(({ self, primary }) => self && primary) === true;
  if (!anywhere && !isPrimary) return [];
  const overview = seen ?? {
    ...startingOverview('', 0, undefined),
    sentence: "this host's agent does not answer: systemctl status hostkeel",
  };
  return [failoverVerdict(service, overview, Math.round(performance.now() - began))];
};

/** Timeout for all readings and checks together, ms. */
const deadlineMs = 10_000;
type CheckableService = Pick<BoundService, 'name' | 'profile' | 'check'>;

const fresh = { membersMs: 0, secretsMs: 0, rolesMs: 0 };

const printChecks = (ctx: CommandContext, report: CheckReport): Exit => {
  const format = checkFormats[optionText(ctx.options, 'as') ?? ''];
  emit(format === undefined ? ctx : { ...ctx, format: 'text' }, report, () =>
    format === undefined ? checkText(report, styled(ctx.colour)) : format.text(report),
  );
  return format?.exit?.(report) ?? checkExit(report);
};

/** What can be checked: this host's services, or with `cluster` the cluster-wide checks of all services. */
const checkableServices = ({ config, services }: Assembly, cluster: boolean): readonly CheckableService[] =>
  cluster
    ? bindServices(config, profiles, Object.keys(config.services)).map((service) => ({
        name: service.name,
        profile: service.profile,
        check: service.cluster,
      }))
    : services;

const refuseUnknownServices = (
  { args }: CommandContext,
  services: readonly { readonly name: string }[],
): void => {
  const names = services.map((s) => s.name);
  for (const name of args) checkName('service', name, names);
};

/** `agent up` runs the checks itself: only it has the programs' environment. */
const checkUp = async (ctx: CommandContext, { services }: UpReport): Promise<Exit> => {
  refuseUnknownServices(ctx, services);
  const { upVerdicts } = await import('../../up/report/status.ts');
  const asked = services.filter(({ name }) => ctx.args.length === 0 || ctx.args.includes(name));
  return printChecks(ctx, checkReport(asked.flatMap(upVerdicts)));
};

export const command: Command = {
  usage: ['[--as FORMAT] [SERVICE…]', '--cluster [--as FORMAT] [SERVICE…]'],
  about:
    'Runs the checks of the named services, or of all services on this host.\n\n' +
    'With --cluster, a database passes if it has a primary, all replicas replicate from it, and the cluster\n' +
    "would survive its loss. The primary's host always runs that check. Pulsar passes if a client can\n" +
    'write a message, have it stored in the configured number of copies, and read it back. An unreachable\n' +
    'host counts as unknown, not as down.\n\n' +
    'Exits 0 if all checks pass, 1 if one fails or is degraded, 3 if a result is unknown. With\n' +
    '--as nagios, 1 means warning and 2 critical.',
  options: [
    flag('cluster', 'check the whole cluster, as seen from this host'),
    valued('as', 'FORMAT', 'format the result for a monitoring or CI system; overrides --format', {
      choices: Object.keys(checkFormats),
    }),
    homeOption,
  ],
  maxArgs: 64,
  reach: ({ options }) => ({
    effect: 'looks',
    on: options['cluster'] ? 'member' : 'host',
    safeOptions: ['cluster', 'as'],
  }),
  run: async (ctx) => {
    const up = optionFlag(ctx.options, 'cluster') ? undefined : await askUp(ctx, existsSync(ctx.paths.state));
    if (up !== undefined) return checkUp(ctx, up);
    const { agent, state } = await openAgent(ctx);
    if (optionFlag(ctx.options, 'cluster') && !hasPeers(agent.config))
      throw withoutCluster('check --cluster');
    const assembly = await agent.assembly(ctx.signal);
    const services = checkableServices(assembly, optionFlag(ctx.options, 'cluster'));
    const { collector, ports } = assembly;
    refuseUnknownServices(ctx, services);
    const call = { signal: ctx.signal, deadlineMs, startupMs: commandStartupMs };
    const base = await collector.base(state.now(), fresh, false, call);
    const asked = services.filter((s) => ctx.args.length === 0 || ctx.args.includes(s.name));
    const database = asked.find(({ name }) => name === replicatedIn(agent.config.services)?.service);
    const verdicts = await Promise.all([
      runChecks(asked, base, ports.service, call),
      database === undefined ? [] : checkFailover(ctx, database.name, optionFlag(ctx.options, 'cluster')),
    ]);
    return printChecks(
      ctx,
      (optionFlag(ctx.options, 'cluster') ? clusterReport : checkReport)(verdicts.flat()),
    );
  },
};
