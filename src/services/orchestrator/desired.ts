/** The desired state of the Orchestrator service. It is level-triggered: wants end at the first thing not yet observable. */

import type { Facts } from '../../model/facts.ts';
import type { JsonObject } from '../../model/json.ts';
import { lastKnown } from '../../model/reading.ts';
import { docPage } from '../../model/remedies.ts';
import { rewindIn } from '../../model/rewind.ts';
import type { VotersEntry } from '../../model/roles.ts';
import type { SampleHost } from '../../model/sample-host.ts';
import { secretMatches } from '../../model/secret.ts';
import type { DesiredStage, FileWant, PackageWant, Want } from '../../model/want.ts';
import { highestClaim } from '../../protocol/record/epochs.ts';
import { isReader } from '../../protocol/record/readers.ts';
import { decideVoters } from '../../protocol/record/voters/voters.ts';
import { missingKeys } from '../common/desired-secret.ts';
import { ownStage } from '../common/desired-stage.ts';
import { create } from '../common/replication/steps.ts';
import { stopUnit, waitFor } from '../common/wants.ts';
import { isPlain } from '../mysql/tls/published.ts';
import { yieldFirst } from './coordination.ts';
import {
  credentialsFile,
  directories,
  dropIn,
  type OrchestratorSecrets,
  pickSecrets,
  privateFile,
  userWant,
} from './desired-files.ts';
import { firewallStages } from './desired-firewall.ts';
import { leaderStages } from './desired-leader.ts';
import { afterStart } from './desired-ready.ts';
import { listOnDisk, startWithExistingFiles } from './desired-remembered.ts';
import { repairWants, rewindWants } from './desired-reset.ts';
import { renderSettings, type SettingsInput } from './desired-settings.ts';
import { leavingUnitLines, tlsFiles, tlsToRender, tlsUnitLines } from './desired-tls.ts';
import { unitWant } from './desired-unit.ts';
import type { Observed } from './observe.ts';
import type { Tls } from './observe-tls.ts';
import type { Input, OrchestratorOptions } from './options.ts';
import { paths } from './paths.ts';
import { readerAddresses } from './readers.ts';
import { ownAddresses } from './standby.ts';

export const packageWant = (options: OrchestratorOptions): PackageWant => ({
  kind: 'package',
  anyOf: options.packages,
  ...(options.packages.includes('percona-orchestrator')
    ? { source: "Percona's has percona-orchestrator: percona-release setup pdps-8.0" }
    : {}),
  tooNew: {
    major: 4,
    because:
      "that is ProxySQL's Orchestrator, whose raft chooses its leader and keeps its members in another way",
    remedy: `remove it, and install Percona's or openark's Orchestrator 3.2.6: ${docPage('mysql/orchestrator')}`,
  },
  because: 'the service comes with it',
});

/**
 * Refuses a voter list that is too short, even if it comes from the role store: a raft of one would elect itself and act
 * alone. A later list may have two voters while a joining host takes a place; both must then agree.
 */
const unfit = (entry: VotersEntry, expected: 'auto' | number): Want | undefined => {
  const count = entry.members.length;
  const least = expected === 'auto' || entry.number > 1 ? 2 : Math.floor(expected / 2) + 1;
  const alone = expected === 1;
  if (alone ? count === 1 : count >= least) return undefined;
  return {
    kind: 'refuse',
    exit: 'refused',
    because: `voters/${entry.number} lists ${count}, and cluster.expected is ${expected}: raft would not be safe with it`,
    remedy: alone
      ? 'set cluster.expected to the size that the cluster was formed with'
      : `bring the members of the list back; see ${docPage('internals/protocol')} for the manual procedure if they are lost for good`,
  };
};

/** Orchestrator's files, in the order in which they are written. `address`: this host's private address. */
const renderFiles = (
  { options, config }: Input,
  address: string,
  entry: VotersEntry,
  secrets: OrchestratorSecrets,
  tls?: Tls,
  hadTls = false,
  discovery: Pick<SettingsInput, 'ignored' | 'only'> = {},
): { readonly settings: JsonObject; readonly files: readonly FileWant[] } => {
  const settings = renderSettings({
    options,
    cluster: config.cluster.name,
    address,
    voters: entry.members,
    raft: config.cluster.expected !== 1,
    tls,
    ...discovery,
  });
  const because = `raft of ${entry.members.length} as voters/${entry.number} says`;
  const settingsFile: FileWant = {
    kind: 'file',
    path: paths.config,
    mode: 0o640,
    owner: 'root',
    group: paths.user,
    content: [`${JSON.stringify(settings, null, 2)}\n`],
    because,
  };
  const unitLines = tls ? [tlsUnitLines] : hadTls ? [leavingUnitLines] : [];
  const unit = { ...dropIn, content: [...dropIn.content, ...unitLines] };
  const logins = [credentialsFile(secrets), privateFile(secrets, tls)];
  return { settings, files: [...(tls ? tlsFiles(tls) : []), ...logins, settingsFile, unit] };
};

export const render = (input: Input, { identity, voters, secrets }: SampleHost): readonly FileWant[] => {
  const picked = pickSecrets(secrets);
  return picked === undefined ? [] : renderFiles(input, identity.address, voters, picked).files;
};

/** Blank hosts start Orchestrator with TLS before they learn that the cluster adopts a server without it. */
const hasPlainPrimary = ({ roles, peers }: Facts): boolean => {
  const record = lastKnown(roles)?.value;
  const primary = record && highestClaim(record)?.holder.instance;
  return isPlain(peers.find(({ instance }) => instance === primary)?.status?.services);
};

/** The configuration and the running unit, once the voters are agreed. */
const configured = (
  input: Input,
  facts: Facts,
  observed: Observed,
  secrets: OrchestratorSecrets,
  entry: VotersEntry,
): readonly Want[] => {
  const self = lastKnown(facts.identity)?.value;
  const refusal = unfit(entry, input.config.cluster.expected);
  if (refusal !== undefined || self === undefined) return refusal === undefined ? [] : [refusal];
  const raft = input.config.cluster.expected !== 1;
  const { problem, loaded } = observed.tls ?? {};
  if (problem !== undefined)
    return [
      ...withExistingFiles(input, facts, observed, problem, secrets),
      waitFor('barrier', "this host's server has its certificate", ['the database'], problem),
    ];
  const tls = tlsToRender(observed);
  const { settings, files } = renderFiles(input, self.address, entry, secrets, tls, loaded !== undefined, {
    ignored: readerAddresses(input.config, facts),
    only: ownAddresses(facts),
  });
  const isLockedOut = tls === undefined && loaded?.logins === true && hasPlainPrimary(facts);
  const hasExpired = loaded !== undefined && facts.at.wall >= loaded.certificate.valid[1];
  return [
    ...files,
    ...repairWants(input.service, facts, observed, entry),
    {
      ...unitWant(input, facts, settings, secrets, tls),
      // Without its files, the packaged unit runs as root and asks for no login.
      ...(observed.isFirstStart && { noWayBack: true }),
      // A turn needs the API, which the agent no longer trusts.
      ...(hasExpired && { restart: 'free', restartBecause: 'its certificate has expired' }),
      ...(isLockedOut && { restart: 'free', restartBecause: 'it demands TLS, and the primary has none' }),
      beforeRestart: yieldFirst(input, facts, observed, secrets),
    },
    ...afterStart({ input, facts, observed, secrets, entry, self, raft }),
  ];
};

/**
 * The wants when the files cannot be rendered, for the reason given. Applies only if the existing file is known to be right.
 * Never writes a file.
 */
const withExistingFiles = (
  input: Input,
  facts: Facts,
  observed: Observed,
  because: string,
  secrets?: OrchestratorSecrets,
): readonly Want[] => {
  const entry = listOnDisk(input, facts, observed);
  const self = lastKnown(facts.identity)?.value;
  if (entry === undefined || self === undefined) return [];
  const refusal = unfit(entry, input.config.cluster.expected);
  if (refusal !== undefined) return [refusal];
  const start = startWithExistingFiles(input, observed, because);
  if (secrets === undefined) return start;
  return [...start, ...afterStart({ input, facts, observed, secrets, entry, self, raft: true })];
};

/** Stops Orchestrator on a non-voter. It would stay in raft, and lead any node that starts with an old list (recorded). */
const withoutVote = (
  { service }: Input,
  { roles }: Pick<Facts, 'roles'>,
  { unit }: Pick<Observed, 'unit'>,
): readonly Want[] => {
  if (roles.kind === 'unknown' || unit.kind === 'unknown' || unit.value.active !== 'active') return [];
  return [stopUnit(service, paths.unit, 'this host is not a voter')];
};

/** The barrier: nothing is configured before the list of voters is agreed. */
const fromVoters = (
  input: Input,
  facts: Facts,
  observed: Observed,
  secrets: OrchestratorSecrets,
): readonly Want[] => {
  const decision = decideVoters(facts, input.config);
  if (decision.kind === 'agreed') return configured(input, facts, observed, secrets, decision.entry);
  if (decision.kind === 'refuse') return [decision];
  if (decision.kind === 'wait') {
    const { joins, ...wait } = decision;
    return [
      ...(joins === undefined ? [] : withoutVote(input, facts, observed)),
      ...withExistingFiles(input, facts, observed, wait.because, secrets),
      { ...wait, scope: 'barrier' },
    ];
  }
  const { key, value, because } = decision;
  return [
    create(input.service, { key, value }, because),
    waitFor(
      'local',
      `${key} is read back`,
      ['the role store'],
      'another host may have been first: what the store holds is valid, not what was sent',
    ),
  ];
};

/** Keeps the working login until the new one works: during a password rotation, and after a wrong one. */
const keepLogin = (
  input: Input,
  facts: Facts,
  observed: Observed,
  { topology }: OrchestratorSecrets,
  refused: string,
): readonly Want[] => {
  const { name, version } = topology.password;
  const because = `this host's server rejects the login of ${name} version ${version} (${refused}); ${paths.credentials} keeps the previous login. If this persists, correct the password in the secret, or check why the primary's agent does not set it`;
  const until = `this host's server accepts ${topology.username} with the current secret`;
  return [
    ...withExistingFiles(input, facts, observed, because),
    waitFor('barrier', until, ["the primary's agent"], because),
  ];
};

const wantsOf = (
  input: Input,
  facts: Facts,
  observed: Observed,
  secrets: OrchestratorSecrets | undefined,
) => {
  const wants: readonly Want[] = [packageWant(input.options), userWant, ...directories];
  if (isReader(input.config, facts)) return [...wants, ...withoutVote(input, facts, observed)];
  if (secrets !== undefined && observed.refused !== undefined)
    return [...wants, ...keepLogin(input, facts, observed, secrets, observed.refused)];
  if (secrets !== undefined) return [...wants, ...fromVoters(input, facts, observed, secrets)];
  const because = facts.secrets.kind === 'unknown' ? facts.secrets.because : 'it has no key orchestrator';
  const wait: Want = waitFor('barrier', 'the secret is read', ['the secret'], because);
  return [...wants, ...withExistingFiles(input, facts, observed, because), wait];
};

/** Orchestrator expands `${NAME}` anywhere in this password as an environment variable. */
const expanded = /\$\{.*\}/;

/** The parts of the secret that are missing or unusable; empty while the secret could not be read. */
const prerequisitesOf = (facts: Facts, secrets: OrchestratorSecrets | undefined) => {
  const bundle = lastKnown(facts.secrets)?.value;
  if (bundle === undefined || secrets === undefined)
    return missingKeys(facts, { orchestrator: 'Orchestrator logs in to the servers with this password' });
  const unusable =
    expanded.test(secrets.topology.username) || secretMatches(secrets.topology.password, expanded);
  if (!unusable && !secretMatches(secrets.topology.password, /^$/)) return [];
  const missing = `a login in key "orchestrator" of secret ${bundle.name} that Orchestrator can read`;
  const remedy =
    'choose a password that is not empty and has no ${…}: Orchestrator takes that for an environment variable';
  return [{ missing, remedy, exit: 'config' as const }];
};

/** After a power outage, Orchestrator would take servers in crash recovery for dead, and could promote one that lacks rows. */
const afterServers = ({ service, config }: Input, own: DesiredStage): DesiredStage => {
  const servers = Object.entries(config.services).flatMap(([name, { profile, dependsOn }]) =>
    profile === 'mysql' && !dependsOn.includes(service) ? [name] : [],
  );
  return { ...own, dependsOn: [...new Set([...own.dependsOn, ...servers])] };
};

/** Pure. The service's main stage, and the stages of the agent on the raft leader's host. */
export const desired = (input: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => {
  const rewind = rewindIn(lastKnown(facts.roles)?.value);
  if (rewind !== undefined)
    return [{ ...ownStage(input, [], rewindWants(input.service, facts, observed, rewind)), dependsOn: [] }];
  const secrets = pickSecrets(lastKnown(facts.secrets)?.value);
  return [
    afterServers(
      input,
      ownStage(input, prerequisitesOf(facts, secrets), wantsOf(input, facts, observed, secrets)),
    ),
    ...leaderStages(input, facts, observed, secrets),
    ...firewallStages(input, facts, observed),
  ];
};
