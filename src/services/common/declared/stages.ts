/** One optional stage for each declaration that differs, so that a refused one holds up no other. Pure. */
import type { Facts } from '../../../model/facts.ts';
import type { DesiredStage, Want } from '../../../model/want.ts';
import { missingKeys } from '../desired-secret.ts';
import { sideStage } from '../desired-stage.ts';
import type { Difference } from './difference.ts';
import type { NamedUser } from './options.ts';

/** The steps of a pass share one deadline. */
const changesPerPass = 10;

const stageOf = (service: string, part: string, wants: readonly Want[]): DesiredStage =>
  sideStage({ service, name: `${service}/${part}`, timeoutMs: 300_000 }, wants);

export const missingKeyStages = (
  service: string,
  users: readonly NamedUser[],
  facts: Facts,
): readonly DesiredStage[] => {
  const uses = users.map(({ name, secret_key }) => [secret_key, `it is the password of the user ${name}`]);
  const prerequisites = missingKeys(facts, Object.fromEntries(uses));
  return prerequisites.length === 0 ? [] : [{ ...stageOf(service, 'users', []), prerequisites }];
};

export const differenceStages = <D extends Difference>(
  service: string,
  facts: Facts,
  differences: readonly D[],
  wantsOf: (difference: D) => readonly Want[],
): readonly DesiredStage[] => {
  const agreed = differences.filter(({ objection }) => objection === undefined);
  const failuresOf = ({ subject }: D): number => facts.state.stages[`${service}/${subject}`]?.failures ?? 0;
  const next = agreed
    .filter(({ refusal }) => refusal === undefined)
    .toSorted((a, b) => failuresOf(a) - failuresOf(b))
    .slice(0, changesPerPass)
    .map((one) => stageOf(service, one.subject, wantsOf(one)))
    .filter(({ wants }) => wants.length > 0);
  return [
    // One after the other, because they take the same locks.
    ...next.map((stage, at) => ({
      ...stage,
      dependsOn: next
        .slice(0, at)
        .slice(-1)
        .map(({ name }) => name),
    })),
    ...agreed.flatMap(({ subject, refusal }) => (refusal ? [stageOf(service, subject, [refusal])] : [])),
  ];
};
