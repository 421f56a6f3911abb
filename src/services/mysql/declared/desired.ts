/** The stages that change the declared databases and users. Pure. */
import type { Facts } from '../../../model/facts.ts';
import type { DesiredStage } from '../../../model/want.ts';
import { differenceStages } from '../../common/declared/stages.ts';
import { replicated } from '../contents/desired/steps.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { roleContextOf } from '../replication/desired/context.ts';
import type { Catalog } from './catalog.ts';
import { changesOf } from './changes.ts';

export const changeStages = (
  input: Input,
  facts: Facts,
  observed: Observed,
  catalog: Catalog,
): readonly DesiredStage[] => {
  if (!catalog.isWritable) return [];
  const { service } = input;
  const context = roleContextOf(input, facts, observed);
  if (typeof context === 'string') return [];
  const changes = changesOf(input, facts, context.present.server, catalog);
  return differenceStages(service, facts, changes, ({ subject, statements, because }) =>
    replicated({ ...context, stage: `${service}/${subject}` }, 'declared', statements, because).map((want) =>
      want.kind === 'do' ? { ...want, step: { ...want.step, logged: true } } : want,
    ),
  );
};
