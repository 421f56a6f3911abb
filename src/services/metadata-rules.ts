/** For each kind of service: when its server is kept from the instance metadata, and which of its features need it. */

import { rewoundNote } from '../cluster/reports/rewind.ts';
import type { ProfileInput } from '../engine/profile/profile.ts';
import { onceEach } from '../lib/once-each.ts';
import type { AgentConfig } from '../model/config.ts';
import type { Facts } from '../model/facts.ts';
import { formedNow, type MetadataFacts, metadataFactsOf, pulsarUsersHaveRole } from '../model/formed.ts';
import { unitNameOf } from '../model/program.ts';
import { lastKnown } from '../model/reading.ts';
import { originOf } from '../protocol/terms/origin.ts';
import type { MetadataRules } from './common/instance-metadata.ts';
import { tlsOption, tlsSettingsOf } from './common/tls-option.ts';
import type { Options as DescribedOptions } from './described/options.ts';
import { unitIn } from './described/places.ts';
import { dialects } from './mysql/dialect/index.ts';
import { mysqlProfile } from './mysql/index.ts';
import type { Observed as MysqlObserved } from './mysql/observed.ts';
import type { MysqlOptions } from './mysql/options.ts';
import { paths } from './orchestrator/paths.ts';
import { backupKeys } from './postgresql/backup/options.ts';
import { memberPlacesOf } from './postgresql/cluster/places.ts';
import { defaultsOf, type Observed as PostgresqlObserved } from './postgresql/observed.ts';
import type { PostgresqlOptions } from './postgresql/options.ts';
import { account } from './postgresql/places.ts';
import { placesOf as bookiePlaces, unitName as bookieUnit } from './pulsar/bookkeeper/places.ts';
import type { Observed as BrokerObserved } from './pulsar/broker/observed.ts';
import type { BrokerOptions } from './pulsar/broker/options.ts';
import { placesOf as brokerPlaces, unitName as brokerUnit } from './pulsar/broker/places.ts';
import { recordedIn } from './pulsar/origin/origin.ts';
import { placesOf as proxyPlaces, unitName as proxyUnit } from './pulsar/proxy/places.ts';
import { placesOf as zookeeperPlaces, unitName as zookeeperUnit } from './pulsar/zookeeper/places.ts';

const mysqlOptionsIn = onceEach((config: AgentConfig) => {
  const own = Object.values(config.services).find(({ profile }) => profile === mysqlProfile.name);
  return { options: own && mysqlProfile.options.safeParse(own.options).data };
});

const asksForTls = (option: unknown): boolean =>
  (tlsSettingsOf(tlsOption.safeParse(option).data).mode ?? 'off') !== 'off';

/** Undefined while unknown. `bringsData`: the cluster is to adopt or restore data, whose origin only the first claim tells. */
const formedAs = ({ roles, state }: Facts, bringsData: boolean): MetadataFacts | undefined => {
  const record = lastKnown(roles)?.value;
  if (record === undefined) return undefined;
  const origin = originOf(record);
  if (record.writers.length > 0) return metadataFactsOf(origin?.defaults, origin?.adopted);
  // After a rewind the record is empty, although the cluster is not new.
  const isRewinding = rewoundNote().whole(state) !== undefined;
  return bringsData || isRewinding ? undefined : metadataFactsOf(formedNow.database);
};

const mysqlFormedAs = ({ config }: ProfileInput<unknown>, facts: Facts): MetadataFacts | undefined => {
  const { options } = mysqlOptionsIn(config);
  return formedAs(facts, options?.adopt === true || (options?.clone ?? options?.backup?.begin) !== undefined);
};

const beginsFromBackup = ({ clone, backup }: PostgresqlOptions) => (clone ?? backup?.begin) !== undefined;

/** A server that has run before the first claim may be a single one that brings its data. */
const postgresqlUsersHaveRole = ({ service, options }: ProfileInput<PostgresqlOptions>, facts: Facts) => {
  if (options.replication !== true) return true;
  const hasRun = facts.state.loaded[unitNameOf(service)] !== undefined;
  return formedAs(facts, hasRun || beginsFromBackup(options))?.usersHaveRole;
};

const archivesByRole = ({ options }: ProfileInput<PostgresqlOptions>, { secrets }: Facts): boolean => {
  const credentials = lastKnown(secrets)?.value.credentials;
  return (
    credentials !== undefined && backupKeys(options.backup).some((key) => credentials[key] === undefined)
  );
};

const ofPulsar = <Options>(unit: string, placesOf: (options: Options) => { readonly user: string }) =>
  ({
    unit: () => unit,
    user: ({ options }) => placesOf(options).user,
    usersHaveRole: (_, { roles }) => {
      const record = lastKnown(roles)?.value;
      return record && pulsarUsersHaveRole(recordedIn(record)?.defaults);
    },
  }) satisfies MetadataRules<Options, object>;

const isHardened = (input: ProfileInput<unknown>, facts: Facts): boolean | undefined => {
  if (asksForTls(mysqlOptionsIn(input.config).options?.tls)) return true;
  const formed = mysqlFormedAs(input, facts);
  return formed && !formed.mysqlHasRole;
};

/** The first setting whose `name=value` matches. */
const settingLike = (settings: object, pattern: RegExp): string | undefined => {
  const [name] = Object.entries(settings).find(([key, value]) => pattern.test(`${key}=${value}`)) ?? [];
  return name && `the setting ${name}`;
};

export const mysql: MetadataRules<MysqlOptions, MysqlObserved> = {
  unit: (_, { dialect }) => dialects[dialect].unit,
  user: () => 'mysql',
  usersHaveRole: (input, facts) => mysqlFormedAs(input, facts)?.usersHaveRole,
  denies: isHardened,
  feature: ({ options }) => settingLike(options.settings, /aws[-_]key[-_]management|keyring[-_]aws/i),
};

/** Its hooks are all the agent's. Users' commands are mysql's `actions`, which run in units of their own. */
export const orchestrator: MetadataRules<unknown, object> = {
  unit: () => paths.unit,
  user: () => paths.user,
  denies: isHardened,
};

export const router: MetadataRules<unknown, object> = {
  unit: ({ service }) => unitNameOf(service),
  user: () => 'haproxy',
};

export const postgresql: MetadataRules<PostgresqlOptions, PostgresqlObserved> = {
  unit: ({ service }) => unitNameOf(service),
  user: () => account,
  usersHaveRole: postgresqlUsersHaveRole,
  hasRepository: archivesByRole,
  confines: (input, facts, observed) => {
    if (input.options.replication === true) return postgresqlUsersHaveRole(input, facts) === false;
    const isBlank = lastKnown(observed.disk)?.value.data.length === 0;
    const stored = isBlank && !beginsFromBackup(input.options) ? formedNow.database : defaultsOf(observed);
    return stored === undefined ? undefined : !metadataFactsOf(stored).usersHaveRole;
  },
  helpers: (input) => [memberPlacesOf(input).fillUnit],
  denies: (input, facts, isNew) =>
    backupKeys(input.options.backup).length > 0 && lastKnown(facts.secrets) === undefined
      ? undefined
      : isNew ||
        // A denial stays on the host, so it waits for the first claim.
        (input.options.replication === true && formedAs(facts, true)?.postgresqlHasRole === false) ||
        asksForTls(input.config.services[input.service]?.options['tls']),
  feature: ({ options }) =>
    settingLike(options.settings, /^(archive_command|archive_library|restore_command)=./i),
};

export const zookeeper = ofPulsar(zookeeperUnit, zookeeperPlaces);
export const bookkeeper = ofPulsar(bookieUnit, bookiePlaces);
export const pulsarProxy = ofPulsar(proxyUnit, proxyPlaces);

export const broker: MetadataRules<BrokerOptions, Pick<BrokerObserved, 'settingsFiles'>> = {
  ...ofPulsar(brokerUnit, brokerPlaces),
  feature: ({ options }, _, { settingsFiles }) => {
    // The image's own broker.conf may name the driver.
    const written = settingsFiles && lastKnown(settingsFiles)?.value.written;
    return settingLike({ ...written, ...options.settings }, /^managedLedgerOffloadDriver=(aws-)?s3$/i);
  },
};

export const described: MetadataRules<DescribedOptions, object> = {
  unit: unitIn,
  user: ({ options }) => options.user ?? 'root',
  isOptIn: true,
};
