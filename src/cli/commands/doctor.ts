/** `agent doctor`: tests each thing that this host needs, and gives a remedy for each failure. */

import { loadIdentity } from '../../config/stored-candidate.ts';
import { openAgent } from '../../daemon/wiring/open.ts';
import { readVitals } from '../../host/vitals/read.ts';
import { columns } from '../../lib/columns.ts';
import { type Style, styled } from '../../lib/style.ts';
import { UsageError } from '../../model/usage-error.ts';
import { repositoryCredentials } from '../../providers/aws/repository-credentials.ts';
import { vitalsText } from '../../status/reports/vitals.ts';
import { type Command, type CommandContext, emit, flag, optionFlag, repeated, valued } from '../command.ts';
import { certificateProbes } from '../doctor/certificates.ts';
import { cloudWatchProbes } from '../doctor/cloudwatch.ts';
import { confinementProbes } from '../doctor/confinement/probe.ts';
import { dnsProbe } from '../doctor/dns.ts';
import { examine, exitOf, type Finding, type Probe } from '../doctor/doctor.ts';
import { keysProbe } from '../doctor/keys.ts';
import { packageProbes } from '../doctor/packages.ts';
import { metadataProbe, rootProbe } from '../doctor/privileges.ts';
import { insideProbes, probesFor } from '../doctor/probes.ts';
import { rootDiskProbes } from '../doctor/root-disk.ts';
import { storedProbe } from '../doctor/stored.ts';
import { supportProbe } from '../doctor/support.ts';
import { backupsOf, cloningOf } from './with-backups.ts';

const timeoutMs = 15_000;

const shown = (finding: Finding, style: Style): string => {
  if (finding.outcome === 'ok') return style.good('ok');
  return finding.outcome === 'bad' ? style.bad('bad') : style.warn(finding.outcome);
};

const text = (findings: readonly Finding[], style: Style): string => {
  const rows = columns(findings.map((f) => [f.subject, shown(f, style), f.found]));
  return rows
    .flatMap((row, i) => {
      const remedy = findings[i]?.remedy;
      return remedy === undefined ? [row] : [row, `    remedy: ${remedy}`];
    })
    .join('\n');
};

/** The backup code's streams and clients load only if backups are configured. */
const backupProbe = (
  ctx: CommandContext,
  service: string,
  about: Pick<Probe, 'subject' | 'needs'>,
): Probe => ({
  ...about,
  ask: async (signal) => {
    const { found, obstacles } = await (await backupsOf({ ...ctx, signal }, service)).probe();
    if (obstacles.length === 0) return { outcome: 'ok', found };
    return {
      outcome: 'warn',
      found: [found, ...obstacles.map(({ because }) => because)].join('; '),
      remedy: obstacles.map(({ remedy }) => remedy).join('; '),
    };
  },
});

const originProbe = (ctx: CommandContext, service: string): Probe => ({
  subject: `origin of ${service}`,
  needs: ['credentials'],
  ask: async (signal) => ({
    outcome: 'ok',
    found: (await (await cloningOf({ ...ctx, signal }, service)).probe()) ?? 'not read: this host has data',
  }),
});

/** The cloud's probes need an assembly, which needs the host's identity. If that fails, it is reported as the problem. */
const probesOf = async (
  opened: Awaited<ReturnType<typeof openAgent>>,
  ctx: CommandContext,
): Promise<readonly Probe[]> => {
  const { adapters, agent, state } = opened;
  try {
    const { ports, services, collector, config, identity } = await agent.assembly(ctx.signal);
    const tags = services.flatMap((service) => service.tags);
    const hasSecret = agent.config.secrets.provider !== 'none';
    const probes = [
      ...probesFor({ ...adapters, ...ports, tags }, agent.config, ctx.paths),
      ...(hasSecret ? [keysProbe(collector, services, state.now())] : []),
      ...services.flatMap(({ dnsName }) =>
        dnsName
          ? [dnsProbe(adapters.dns, { ...dnsName, cluster: config.cluster.name }, collector, state.now())]
          : [],
      ),
      ...certificateProbes(config, async (name, signal) => {
        const limits = { signal, deadlineMs: 5_000 };
        const recent = { membersMs: 60_000, secretsMs: 60_000, rolesMs: 60_000 };
        const base = await collector.base(state.now(), recent, false, limits);
        return services.find((one) => one.name === name)?.check(base, ports.service, limits) ?? [];
      }),
      ...cloudWatchProbes({ ...adapters, env: ctx.env, region: identity.region }, config),
      ...(await rootDiskProbes(config, services, ports.service)),
      ...packageProbes(adapters.packages, services),
      ...(ctx.paths.root === '/'
        ? [
            metadataProbe(
              {
                processes: adapters.processes,
                collector,
                config,
                credentialsFor: (...asked) =>
                  repositoryCredentials({ ...adapters, env: ctx.env, region: identity.region }, ...asked),
              },
              services,
              state.now(),
            ),
            rootProbe(agent.config, opened.sources),
            supportProbe(adapters),
          ]
        : []),
      ...confinementProbes(adapters, agent.config, ctx.paths),
      ...services.flatMap(({ name, clone }) => (clone ? [originProbe(ctx, name)] : [])),
      ...services.flatMap(({ name, repository }) =>
        repository ? [backupProbe(ctx, name, { subject: `backups of ${name}`, needs: [] })] : [],
      ),
    ];
    const backed = services.find(({ backup }) => backup !== undefined);
    if (backed === undefined) return probes;
    return [
      ...probes,
      backupProbe(ctx, backed.name, { subject: 'backups', needs: ['identity', 'credentials'] }),
    ];
  } catch (error) {
    return [
      { subject: 'identity', needs: [], ask: () => Promise.reject(error) },
      ...insideProbes(adapters, agent.config, ctx.paths),
    ];
  }
};

/** The setup on AWS is reviewed only if AWS answers at all. Otherwise each part would repeat that failure. */
const examineHost = async (ctx: CommandContext): Promise<readonly Finding[]> => {
  const isStored = (await loadIdentity(ctx.paths.config)) !== undefined;
  const ofStore = await examine(isStored ? [storedProbe(ctx)] : [], timeoutMs);
  // A host that could never read the store has no configuration for the other probes.
  const opened = await openAgent(ctx).catch((error: unknown) => {
    if (exitOf(ofStore) === 'ok') throw error;
  });
  if (opened === undefined) return ofStore;
  const findings = [...(await examine(await probesOf(opened, ctx), timeoutMs)), ...ofStore];
  if (findings.some(({ subject, outcome }) => ['identity', 'members'].includes(subject) && outcome !== 'ok'))
    return findings;
  const { signal, env } = ctx;
  const { config, services, identity } = await opened.agent.assembly(signal);
  const { reviewSetup } = await import('../doctor/review/wiring.ts');
  return [
    ...findings,
    ...(await reviewSetup({ aws: opened.adapters.aws, env, config, services, identity, signal })),
  ];
};

export const command: Command = {
  usage: ['', '--fleet [--select HOSTS]… [--bucket NAME] [--profile PROFILE] [--region REGION]'],
  about:
    'Tests what this host needs, such as its identity, the member list, the secret, the role store,\n' +
    'packages, disk space and the backup target. On AWS it also warns of dangerous settings of the Auto\n' +
    'Scaling group, its load balancer and the bucket. It ends with the vitals of the host.\n\n' +
    'To test write access it adds one entry to an empty role record, and writes one file beside the\n' +
    'backups. No agent reads them. With metrics.cloudwatch it sends a 0 for HostsReporting. Nothing else\n' +
    'is changed.\n\n' +
    'Exits 0 if all tests pass, 1 if one fails, 3 if one could not be run. Warnings do not change the\n' +
    'exit code.',
  options: [
    flag('fleet', 'test what agent fleet needs on this machine instead'),
    repeated('select', 'HOSTS', 'with --fleet: the hosts to test'),
    valued('bucket', 'NAME', 'with --fleet: the S3 bucket for file transfers'),
    valued('profile', 'PROFILE', 'with --fleet: the AWS CLI profile'),
    valued('region', 'REGION', "with --fleet: the AWS region; default AWS_REGION, else the profile's"),
  ],
  reach: ({ options }) => ({ effect: 'looks', ...(!options['fleet'] && { on: 'host' }) }),
  run: async (ctx) => {
    const isFleet = optionFlag(ctx.options, 'fleet');
    const stray = command.options.find(({ name }) => !isFleet && ctx.options[name] !== undefined);
    if (stray !== undefined) throw new UsageError(`--${stray.name} needs --fleet`, 'doctor');
    const findings = isFleet
      ? await examine(await (await import('./fleet/access.ts')).probesOf(ctx), timeoutMs)
      : await examineHost(ctx);
    // Afterwards, so that they do not measure the probes.
    const vitals = isFleet ? undefined : await readVitals(ctx.signal);
    const report = { schema: 'hostkeel/doctor/1', findings, vitals };
    emit(ctx, report, () => text(findings, styled(ctx.colour)) + (vitals ? `\n\n${vitalsText(vitals)}` : ''));
    return exitOf(findings);
  },
};
