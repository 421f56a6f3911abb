/** Reports who has more rights on this host than its service needs. All findings are warnings. */
import { writableByOthers } from '../../config/permissions.ts';
import type { Collector } from '../../engine/facts/collect.ts';
import type { BoundService } from '../../engine/profile/bind.ts';
import { enforcesIpFilters } from '../../host/processes/ip-filter.ts';
import type { Processes } from '../../host/processes/port.ts';
import { covers } from '../../host/tcp/prefixes.ts';
import { messageOf } from '../../lib/message.ts';
import type { CallContext } from '../../model/call.ts';
import type { AgentConfig } from '../../model/config.ts';
import { OperatorError } from '../../model/errors.ts';
import { metadataAddresses, metadataFirewall } from '../../model/instance-metadata.ts';
import { docPage, reloadAgent } from '../../model/remedies.ts';
import type { Repository } from '../../model/repository.ts';
import type { AgentState } from '../../model/state.ts';
import { type Decided, decisionsOf, metadataUsersOf } from '../../services/metadata-firewall.ts';
import type { Finding, Probe } from './doctor.ts';

type Warning = Required<Pick<Finding, 'found' | 'remedy'>>;

const summed = (warnings: readonly Warning[], fine: readonly string[]): Omit<Finding, 'subject'> => ({
  outcome: warnings.length === 0 ? 'ok' : 'warn',
  found: [...warnings.map(({ found }) => found), ...fine].join('; '),
  ...(warnings.length > 0 && { remedy: [...new Set(warnings.map(({ remedy }) => remedy))].join('; ') }),
});

const namesOf = (decided: readonly Decided[]): string => decided.map(({ service }) => service).join(', ');

/** Why the rule has no effect on these services; undefined if it has. */
const unenforced = async (
  processes: Processes,
  denied: readonly Decided[],
  ctx: CallContext,
): Promise<Warning | undefined> => {
  if (!(await enforcesIpFilters(processes, ctx)))
    return {
      found: `open to ${namesOf(denied)}: this kernel or container does not enforce systemd's IPAddressDeny=`,
      remedy: `use cgroup v2 and a kernel with CONFIG_CGROUP_BPF (${docPage('privileges')})`,
    };
  const open: Decided[] = [];
  for (const one of denied) {
    const argv = ['systemctl', 'show', '--property=IPAddressDeny,IPAddressAllow', '--', `${one.unit}`];
    const { stdout } = await processes.run(argv, {}, ctx);
    const has = (list: string, address: string): boolean =>
      covers(new RegExp(`^${list}=(.*)`, 'm').exec(stdout)?.[1] ?? '', address);
    if (metadataAddresses.some((to) => !has('IPAddressDeny', to) || has('IPAddressAllow', to)))
      open.push(one);
  }
  if (open.length === 0) return undefined;
  return {
    found: `open to ${namesOf(open)}: the rule is not loaded yet, or another drop-in lifts it`,
    remedy: `agent status; systemctl cat ${open.map(({ unit }) => unit).join(' ')}`,
  };
};

export interface MetadataProbeDeps {
  readonly processes: Processes;
  readonly collector: Pick<Collector, 'base' | 'observe'>;
  readonly config: AgentConfig;
  readonly credentialsFor: (repositories: readonly Repository[], ctx: CallContext) => Promise<unknown>;
}

const deniedToUsers = 'denied to local users';

/** Whether nftables keeps local users out. Undefined where that is not asked of it. */
const usersFinding = async (
  { processes, config }: MetadataProbeDeps,
  decided: readonly Decided[],
  ctx: CallContext,
) => {
  const seen = decided.find(({ firewall }) => firewall !== undefined)?.firewall;
  const option = config.host.instanceMetadata;
  if (seen === undefined || option === 'allow') return undefined;
  const users = metadataUsersOf(config, decided, seen);
  if (users !== undefined && users.allowed === undefined)
    return {
      found: 'open to local users',
      remedy: `write host.instance_metadata: deny (or allow), then ${reloadAgent}`,
    };
  const listed = await processes
    .run(['nft', 'list', 'table', ...metadataFirewall.table.split(' ')], {}, ctx)
    .catch(() => undefined);
  return listed?.stdout.includes('skuid !=')
    ? deniedToUsers
    : { found: 'open to local users: the rules of nftables are not loaded yet', remedy: 'agent status' };
};

const repositoryFinding = (deps: MetadataProbeDeps, { name, repository }: BoundService, ctx: CallContext) =>
  deps.credentialsFor(repository ? [repository] : [], ctx).then(
    () => `${name} gets credentials for its backups alone`,
    (error: unknown) => ({
      found: `${name} gets no credentials for its backups: ${messageOf(error)}`,
      remedy: error instanceof OperatorError ? error.remedy : 'agent logs',
    }),
  );

const metadataFinding = async (
  deps: MetadataProbeDeps,
  services: readonly BoundService[],
  all: readonly Decided[],
  ctx: CallContext,
) => {
  const decided = all.filter(({ unit, access }) => unit !== undefined && access !== undefined);
  const denied = decided.filter(({ access }) => access === 'deny');
  const allowed = decided.filter(({ access }) => access === 'allow');
  const unasked = allowed.filter(({ by }) => by === 'default');
  const confined = services.filter(({ name }) =>
    decided.some(({ service, access }) => service === name && access === 'repository'),
  );
  const advice = {
    found: `open to ${namesOf(unasked)}, and with it any IAM role of this host`,
    remedy: `write instance_metadata: deny (or allow) beside the service's profile, then ${reloadAgent}`,
  };
  const users = await usersFinding(deps, all, ctx);
  const listed = deps.config.host.instanceMetadata;
  const admitted = [
    'root',
    ...allowed.map(({ user }) => user),
    ...(typeof listed === 'object' ? listed : []),
  ];
  // Only their units' rules keep these out.
  const byUnit = denied.filter(({ user }) => users !== deniedToUsers || admitted.includes(user));
  const open = byUnit.length === 0 ? undefined : await unenforced(deps.processes, byUnit, ctx);
  const found = [
    decided.length === 0 ? 'no rule applies to a service here' : undefined,
    denied.length === 0 ? undefined : (open ?? `denied to ${namesOf(denied)}`),
    unasked.length === 0 ? undefined : advice,
    users,
    ...(await Promise.all(confined.map((service) => repositoryFinding(deps, service, ctx)))),
    ...allowed
      .filter(({ by }) => by !== 'default')
      .map(
        (one) => `allowed to ${one.service} ${one.by === 'feature' ? `for ${one.feature}` : 'by its option'}`,
      ),
  ];
  return summed(
    found.filter((one) => typeof one === 'object'),
    found.filter((one) => typeof one === 'string'),
  );
};

export const metadataProbe = (
  deps: MetadataProbeDeps,
  services: readonly BoundService[],
  state: AgentState,
): Probe => ({
  subject: 'instance metadata',
  needs: [],
  ask: async (signal) => {
    const { collector } = deps;
    const ctx = { signal, deadlineMs: 4_000 };
    const recent = { membersMs: 60_000, secretsMs: 60_000, rolesMs: 60_000 };
    try {
      const facts = await collector.observe(await collector.base(state, recent, false, ctx), services, ctx);
      return await metadataFinding(deps, services, decisionsOf(services, facts), {
        signal,
        deadlineMs: 15_000,
      });
    } catch (error) {
      return { outcome: 'warn', found: `not checked: ${messageOf(error)}`, remedy: 'sudo agent doctor' };
    }
  },
});

/** `sources`: the paths of the configuration's files. */
export const rootProbe = ({ services }: AgentConfig, sources: readonly string[]): Probe => ({
  subject: "root's rights",
  needs: [],
  ask: async () => {
    const asRoot = Object.entries(services)
      .filter(
        ([, { profile, options }]) => profile === 'service' && 'command' in options && !('user' in options),
      )
      .map(([name]) => ({
        found: `${name} runs as root`,
        remedy: 'give the service a user and sandbox: true, or write user: root',
      }));
    const warnings = [...(await writableByOthers(sources)), ...asRoot];
    return summed(warnings, warnings.length === 0 ? ['only root can change the configuration'] : []);
  },
});
