/**
 * Lists the stages of a database server: the agent's acknowledgement of the role record, the server itself, its role, and
 * the effects of an epoch. Level-triggered, pure.
 */

import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import type { SampleHost } from '../../model/sample-host.ts';
import type { DesiredStage, FileWant } from '../../model/want.ts';
import { missingKeys, peerKeyUse } from '../common/desired-secret.ts';
import { ownStage, sideStage } from '../common/desired-stage.ts';
import { effectStages } from '../common/replication/effects.ts';
import { recordWants } from '../common/replication/record-stage.ts';
import { withRoleStages } from '../common/replication/role-stages.ts';
import { copyPackageWant } from './datadir/copies.ts';
import { settingsFiles } from './desired/config-file.ts';
import { maskWants, versionWants } from './desired/package.ts';
import { isMember, isServing, serviceWants } from './desired/service-stage.ts';
import { refuse } from './desired/steps.ts';
import { tuningStages } from './desired/tuning-stage.ts';
import { chooseDialect, dialects } from './dialect/index.ts';
import type { Observed } from './observed.ts';
import { type Input, packagesOf } from './options.ts';
import { neededPurposes } from './replication/desired/accounts.ts';
import { serverViewOf } from './replication/desired/role-input.ts';
import { evidenceOf, fencingWants, resignStageWants, roleWants } from './replication/desired/role-stage.ts';
import { tlsModeOf } from './tls/mode.ts';

const uses: { readonly [purpose: string]: string } = {
  replication: 'replicas log in to the primary with this password',
  monitor: 'the checks log in with this password',
  peer: peerKeyUse,
  orchestrator: 'Orchestrator logs in to the servers with this password',
};

const neededKeys = ({ config }: Input) =>
  Object.fromEntries(neededPurposes(config).map((key) => [key, uses[key] ?? 'it is needed']));

/** The stage for package problems. Only for a member. On a new server these wants block the main stage instead. */
const packageStages = (input: Input, observed: Observed, timeoutMs: number): readonly DesiredStage[] => {
  const name = `${input.service}/package`;
  const wants = [...maskWants(name, observed), ...versionWants(input.config, observed)];
  if (wants.length === 0 || !isMember(observed)) return [];
  return [sideStage({ service: input.service, name, timeoutMs }, wants)];
};

/** An optional stage: the server runs without the copy tool, also where no repository has it. */
const copyToolStages = (
  { service }: Input,
  observed: Observed,
  timeoutMs: number,
): readonly DesiredStage[] => {
  if (!observed.installed || observed.hasCopyTool !== false) return [];
  const wants = [copyPackageWant('it is needed to copy the data to new members')];
  return [{ ...sideStage({ service, name: `${service}/copies`, timeoutMs }, wants), dependsOn: [service] }];
};

/** Reports the link in a stage of its own, so that the server keeps its role. */
const linkStages = (
  { service }: Input,
  { datadir }: Observed,
  timeoutMs: number,
): readonly DesiredStage[] => {
  const link = lastKnown(datadir)?.value.untrustedLink;
  if (link === undefined) return [];
  return [sideStage({ service, name: `${service}/datadir`, timeoutMs }, [refuse(link.because, link.remedy)])];
};

/** `<service>` is ready when its server answers on the socket: it waits for no other host and no other service. */
export const desired = (input: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => {
  const { service } = input;
  const own = ownStage(input, [], serviceWants(input, facts, observed));
  const { timeoutMs } = own;
  return [
    ...withRoleStages(own, facts, {
      resign: resignStageWants(input, facts, observed),
      close: fencingWants(input, facts, observed),
      record: recordWants(input, facts, evidenceOf(service, facts, observed)),
      role: {
        dependsOn: isServing(input, facts, observed, own.wants) ? [] : [service],
        prerequisites: missingKeys(facts, neededKeys(input)),
        wants: roleWants(input, facts, observed),
      },
    }),
    ...copyToolStages(input, observed, timeoutMs),
    ...packageStages(input, observed, timeoutMs),
    ...linkStages(input, observed, timeoutMs),
    ...tuningStages(input, facts, observed),
    ...effectStages(input, facts, serverViewOf(observed)),
  ];
};

/** Renders a member's files for a sample host on which nothing is installed yet. */
export const render = (
  { options, config }: Input,
  { host, identity, incarnation }: SampleHost,
): readonly FileWant[] => {
  const name = chooseDialect(options.dialect, { mariadb: false, mysql: false }, packagesOf(options).server);
  // Without the option the mode depends on a record, which a sample host lacks.
  const mode = tlsModeOf(options, undefined) ?? 'off';
  return settingsFiles({
    tls: { offers: mode !== 'off', requires: mode === 'require' },
    dialect: dialects[name],
    options,
    address: identity.address,
    memoryBytes: host.memoryBytes,
    cpus: host.cpus,
    marker: {
      v: 1,
      cluster: config.cluster.name,
      incarnation,
      dialect: name,
      server: 'placeholder',
      adopted: false,
      serverId: 1,
      decided: true,
    },
  });
};
