/** The premises of MariaDB and MySQL (docs/premises.md). */

import { shellWord } from '../../../lib/shell.ts';
import { someNames } from '../../../lib/some-names.ts';
import type { Facts } from '../../../model/facts.ts';
import type { BrokenPremise } from '../../../model/premise.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { ClaimEntry } from '../../../model/roles.ts';
import { knownVoters } from '../../../protocol/record/voters/listed.ts';
import { freshServer } from '../../../protocol/terms/server-report.ts';
import type { PremiseWatch } from '../../common/premises/index.ts';
import { qualified } from '../contents/names.ts';
import { dialects } from '../dialect/index.ts';
import type { Observed } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';
import { replicationUsers } from '../replication/desired/in-sync.ts';
import { clientsKillCommits } from '../replication/desired/lost-ack.ts';
import { type OtherVoter, outsideAcknowledger } from './acknowledgers.ts';
import { type Answers, briefQuestions, readPremises } from './observe.ts';
import { brokenBySettings, brokenByVariables } from './variables.ts';

const otherVoters = (
  service: string,
  { roles, peers }: Facts,
  { holder }: ClaimEntry,
): readonly OtherVoter[] =>
  knownVoters({ roles })
    .filter(({ instance }) => instance !== holder.instance)
    .map(({ instance, address }) => {
      const { durability, inSync } = freshServer({ peers, service }, instance);
      return { address, acknowledges: durability?.acknowledges, isMute: inSync?.mute === true };
    });

/** The scan of the tables names these first. */
const memoryTables = ({ contents }: Observed): readonly BrokenPremise[] => {
  const names = (contents?.tables?.nonTransactional.first ?? [])
    .filter(({ engine }) => engine.toUpperCase() === 'MEMORY')
    .map(qualified);
  if (names.length === 0) return [];
  const statements = names.map((name) => `ALTER TABLE ${name} ENGINE=InnoDB ROW_FORMAT=DYNAMIC`);
  return [
    {
      name: 'volatile-tables',
      because: `a restart of any server empties its MEMORY tables (${someNames(names)})`,
      remedy: `agent sql -e ${shellWord(statements.join('; '))}`,
    },
  ];
};

export const mysqlPremises: PremiseWatch<MysqlOptions, Observed, Answers> = {
  read: async ({ options }, _base, { sql }, { dialect, server, unit }, ctx) => {
    if (server.kind === 'unknown') return undefined;
    const { version, readOnly } = server.value;
    const start = lastKnown(unit)?.value.invocation ?? '';
    return readPremises(
      sql,
      { dialect: dialects[dialect], socket: options.socket, version, readOnly, start },
      ctx,
    );
  },
  examine: ({ service, options }, facts, { observed, answers }, part) => {
    const { dialect } = observed;
    const byVariables = brokenByVariables(answers.variables, part.kind, { service, options }, dialect);
    const server = lastKnown(observed.server)?.value;
    if (part.kind === 'replica' || server === undefined) return { broken: byVariables };
    const broken = [...byVariables, ...memoryTables(observed)];
    if (part.claim.lossless === undefined) return { broken };
    const cluster = {
      voters: otherVoters(service, facts, part.claim),
      users: replicationUsers(facts, server),
      address: lastKnown(facts.identity)?.value.address ?? '',
    };
    const outsider = outsideAcknowledger(answers.senders, cluster, dialect, part.before);
    return {
      broken: [...outsider, ...broken],
      cancels: clientsKillCommits(service, facts, observed),
    };
  },
  between: ({ options: { socket } }, { server }) =>
    lastKnown(server)?.value.readOnly === false ? { target: { socket }, queries: briefQuestions } : undefined,
  configured: brokenBySettings,
  isComparable: true,
};
