/** One optional stage for each database or user that differs, so that a refused one holds up no other. Pure. */
import type { ProfileInput } from '../../../engine/profile/profile.ts';
import { decideRole } from '../../../failover/role/decide.ts';
import type { Facts } from '../../../model/facts.ts';
import type { DesiredStage, Want } from '../../../model/want.ts';
import { missingKeys } from '../../common/desired-secret.ts';
import { sideStage } from '../../common/desired-stage.ts';
import { replicated } from '../contents/desired/steps.ts';
import type { Observed } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';
import { roleContextOf } from '../replication/desired/context.ts';
import type { Catalog } from './catalog.ts';
import { changesOf } from './changes.ts';
import { usersOf } from './options.ts';

type Input = ProfileInput<MysqlOptions>;

/** The steps of a pass share one deadline. */
const changesPerPass = 10;

const stageOf = (service: string, part: string, wants: readonly Want[]): DesiredStage =>
  sideStage({ service, name: `${service}/${part}`, timeoutMs: 300_000 }, wants);

export const missingKeyStages = ({ service, options }: Input, facts: Facts): readonly DesiredStage[] => {
  const uses = usersOf(options).map(({ name, secret_key }) => [
    secret_key,
    `it is the password of the user ${name}`,
  ]);
  const prerequisites = missingKeys(facts, Object.fromEntries(uses));
  return prerequisites.length === 0 ? [] : [{ ...stageOf(service, 'users', []), prerequisites }];
};

export const changeStages = (
  input: Input,
  facts: Facts,
  observed: Observed,
  catalog: Catalog,
): readonly DesiredStage[] => {
  if (!catalog.isWritable) return [];
  const [{ service }, context] = [input, roleContextOf(input, facts, observed)];
  if (typeof context === 'string') return [];
  const { server, role } = context.present;
  const changes = changesOf(input, facts, server, catalog).filter(({ objection }) => objection === undefined);
  const writing = { ...context, contents: {}, decision: decideRole(role).kind, hasOpened: false };
  const due = changes.flatMap(({ subject, statements, because }) =>
    replicated({ ...writing, stage: `${service}/${subject}` }, 'declared', statements, because).map((want) =>
      stageOf(service, subject, [
        want.kind === 'do' ? { ...want, step: { ...want.step, logged: true } } : want,
      ]),
    ),
  );
  const failuresOf = ({ name }: DesiredStage): number => facts.state.stages[name]?.failures ?? 0;
  const next = due.toSorted((a, b) => failuresOf(a) - failuresOf(b)).slice(0, changesPerPass);
  return [
    // One after the other, because they take the same locks.
    ...next.map((stage, at) => ({
      ...stage,
      dependsOn: next
        .slice(0, at)
        .slice(-1)
        .map(({ name }) => name),
    })),
    ...changes.flatMap(({ subject, refusal }) => (refusal ? [stageOf(service, subject, [refusal])] : [])),
  ];
};
