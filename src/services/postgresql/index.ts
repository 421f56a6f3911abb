/** Profile `postgresql`: one server beside an application, with its database and its user. */

import type { Profile } from '../../engine/profile/profile.ts';
import { hasPeers } from '../../model/config.ts';
import { field } from '../../model/fields.ts';
import { lastKnown } from '../../model/reading.ts';
import { declareReport } from '../../model/report.ts';
import { serviceReport } from '../../protocol/terms/service-report.ts';
import { timed } from '../common/check-verdict.ts';
import { programFiles } from '../common/desired-program.ts';
import { withExporter } from '../common/exporter/index.ts';
import { withPremises } from '../common/premises/index.ts';
import { tlsSecretKeys } from '../common/tls-option.ts';
import { withBackups } from './backup/index.ts';
import { checkDisk } from './check-disk.ts';
import { replicated } from './cluster/index.ts';
import { savedPrefix } from './cluster/places.ts';
import { withDeclared } from './declared/index.ts';
import { desired, programOf } from './desired.ts';
import { initFile } from './desired-data.ts';
import { candidateFile } from './desired-files.ts';
import { noClusterPath } from './desired-software.ts';
import { stopDropInOf } from './desired-stop.ts';
import { postgresExporter } from './exporter.ts';
import { publishUrlTls, urlOf, urlQueryOf, usableLogin } from './login.ts';
import { observe } from './observe.ts';
import type { Observed } from './observed.ts';
import { inapplicable, optionsSchema, type PostgresqlOptions, secretKeyOf, validate } from './options.ts';
import { binFolders, placesOf } from './places.ts';
import { postgresqlPremises } from './premises/index.ts';
import { linesOf } from './settings.ts';
import { withSource } from './source/index.ts';
import { sqlAccess } from './sql-access.ts';
import { sqlClient } from './sql-client.ts';
import { withUmbrella } from './umbrella.ts';
import { verdicts } from './verdicts.ts';

export const singleServerReport = declareReport('A single PostgreSQL server', {
  version: field.number('the major version of its data'),
});

const server: Profile<PostgresqlOptions, Observed> = {
  name: 'postgresql',
  summary: 'a PostgreSQL server with a database and a user for an application',
  options: optionsSchema,
  alone: true,
  inapplicable,
  validate,
  advise: ({ options, config }) =>
    options.replication === undefined && hasPeers(config) && config.cluster.expected !== 1
      ? ['replication: not set, so each host has a separate database: write true for one cluster, or false']
      : [],
  // Not the files in the data directory: they hold people's edits, and go only with the data.
  render: (input, { host }) => [
    candidateFile(input, linesOf(input, host)),
    initFile(input),
    ...programFiles(input, programOf(input, binFolders(input, input.options.version, [])[0] ?? '')),
  ],
  sqlClient,
  sqlAccess,
  observe,
  desired,
  publish: (_, observed) => ({
    ...singleServerReport.write({ version: lastKnown(observed.disk)?.value.major ?? null }),
    ...serviceReport.write({ dataId: observed.login?.dataId ?? null }),
    ...publishUrlTls(observed),
  }),
  check: (input, base, ports, ctx) =>
    timed(input.service, async () => [
      ...verdicts(input, base, await observe(input, base, ports, ctx)),
      await checkDisk(ports.files, placesOf(input).data),
    ]),
  offer: (input) => (secrets, asksForTls) => {
    const login = usableLogin(input, secrets);
    return (
      login && {
        [input.options.url_variable]: [...urlOf(login, input.options.port), ...urlQueryOf(input, asksForTls)],
      }
    );
  },
  authority: (input) => placesOf(input).authority,
  listens: ({ options }) => [options.port],
  leaves: (input) => {
    const { unit, settings, witness, folder, marker, authority, certificate } = placesOf(input);
    return {
      units: [unit],
      files: [witness, authority, certificate, noClusterPath(input.service), stopDropInOf(input)],
      folders: [settings],
      data: [{ path: folder, marker }],
    };
  },
  data: {
    places: (input) => {
      const { folder, data } = placesOf(input);
      return {
        directories: [folder, `${data}/pg_wal`],
        links: `${data}/pg_tblspc`,
        savedTransactions: { directory: folder, prefix: savedPrefix },
      };
    },
  },
  needs: { secretKeys: (input) => [secretKeyOf(input), ...tlsSecretKeys(input.options.tls)] },
};

export const postgresqlProfile = withExporter(withUmbrella(withBackups(server)), postgresExporter);

/** `agent remove` does not take the service of a cluster away. */
const { leaves: _, ...member } = withUmbrella(
  withBackups(withSource(withDeclared(withPremises(replicated(server), postgresqlPremises)))),
);

export const postgresqlMemberProfile: typeof server = withExporter(member, postgresExporter);
