/** The stages that change the declared databases and users. Pure. */

import type { Facts } from '../../../model/facts.ts';
import type { Text } from '../../../model/secret.ts';
import type { DesiredStage, Want } from '../../../model/want.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import { differenceStages } from '../../common/declared/stages.ts';
import { uniqueOf } from '../desired-data.ts';
import type { Input } from '../options.ts';
import { superuserSql } from '../steps.ts';
import type { Catalog } from './catalog.ts';
import { type Change, changesOf } from './changes.ts';
import { passwordStatements } from './passwords.ts';

/** From the reading to the end of a step, in ms. */
const patienceMs = 8_000;

type Statements = readonly (string | Text)[];

const atOnce = (statements: Statements): Statements => ['BEGIN', ...statements, 'COMMIT'];

const wantsOf = (input: Input, facts: Facts, change: Change): readonly Want[] => {
  const { subject, statements, login, grants = [], limits = [], because } = change;
  const stage = `${input.service}/${subject}`;
  const how = { notAfter: facts.at.mono + patienceMs, logged: true, because } as const;
  const run = (part: string, all: Statements, database = 'postgres'): readonly Want[] =>
    all.length === 0
      ? []
      : [superuserSql(input, stage, part, ['SET lock_timeout = 1000', ...all], { ...how, database })];
  // A step that fails ends its stage, so each try begins with another database.
  const databases = [...Map.groupBy(grants, ({ database }) => database)];
  const first = (facts.state.stages[stage]?.failures ?? 0) % (databases.length || 1);
  return [
    ...run('declared', statements),
    ...run(
      'password',
      login ? atOnce(passwordStatements(login.name, login.password, uniqueOf(facts, subject))) : [],
    ),
    ...[...databases.slice(first), ...databases.slice(0, first)].flatMap(([database, due]) =>
      run(`grants/${database}`, atOnce(due.map(({ statement }) => statement)), database),
    ),
    ...run('limits', limits),
  ];
};

/** Empty unless this is the writable primary, and it can commit now. */
export const changeStages = (input: Input, facts: Facts, catalog: Catalog): readonly DesiredStage[] => {
  const { readOnly, durability } = serverReport.own(facts, input.service);
  if (readOnly !== false || durability?.stalled || !catalog.isWritable || !catalog.commitsFlow) return [];
  return differenceStages(input.service, facts, changesOf(input, facts, catalog), (change) =>
    wantsOf(input, facts, change),
  );
};
