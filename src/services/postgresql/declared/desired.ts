/** The stages that change the declared databases and users. Pure. */
import { serverReport } from '../../../failover/role/server-report.ts';
import type { Facts } from '../../../model/facts.ts';
import type { Text } from '../../../model/secret.ts';
import type { DesiredStage, Want } from '../../../model/want.ts';
import { differenceStages } from '../../common/declared/stages.ts';
import { uniqueOf } from '../desired-data.ts';
import type { Input } from '../options.ts';
import { socketOf } from '../places.ts';
import type { Catalog } from './catalog.ts';
import { type Change, changesOf } from './changes.ts';
import { passwordStatements } from './passwords.ts';

/** From the reading to the end of a step, in ms. */
const patienceMs = 8_000;

type Statements = readonly (string | Text)[];

const atOnce = (statements: Statements): Statements => ['BEGIN', ...statements, 'COMMIT'];

const wantsOf = (input: Input, facts: Facts, change: Change): readonly Want[] => {
  const { subject, statements, login, grants = [], limits = [], because } = change;
  const run = (part: string, all: Statements, database = 'postgres'): readonly Want[] =>
    all.length === 0
      ? []
      : [
          {
            kind: 'do',
            step: {
              id: `${input.service}/${subject}/sql.run/${part}`,
              kind: 'sql.run',
              target: { socket: socketOf(input), database },
              statements: ['SET lock_timeout = 1000', ...all].map((statement) => [statement].flat()),
              notAfter: facts.at.mono + patienceMs,
              logged: true,
              because,
            },
          },
        ];
  // A step that fails ends its stage, so each try begins with another database.
  const databases = [...Map.groupBy(grants, ({ database }) => database)];
  const first = (facts.state.stages[`${input.service}/${subject}`]?.failures ?? 0) % (databases.length || 1);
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
