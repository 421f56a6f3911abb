/** The stages that keep events and accounts in step with the server's role. All are optional. Pure. */

import type { Facts } from '../../../../model/facts.ts';
import type { DesiredStage, Want } from '../../../../model/want.ts';
import { decideRole } from '../../../../protocol/role/decide.ts';
import { sideStage } from '../../../common/desired-stage.ts';
import type { Observed } from '../../observed.ts';
import type { Input } from '../../options.ts';
import { roleContextOf } from '../../replication/desired/context.ts';
import { arbiterRightWants } from './arbiter-right.ts';
import { eventNoteWants, eventWants, schedulerWants } from './events.ts';
import { privilegeWants } from './privileges.ts';
import { replacedAccountWants } from './replaced-accounts.ts';
import type { ContentContext } from './steps.ts';

const parts: { readonly [part: string]: (context: ContentContext) => readonly Want[] } = {
  events: eventWants,
  scheduler: schedulerWants,
  'event-notes': eventNoteWants,
  privileges: privilegeWants,
  'orchestrator-right': arbiterRightWants,
  accounts: replacedAccountWants,
};

export const contentStages = (input: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => {
  const { service } = input;
  const { contents } = observed;
  const context = roleContextOf(input, facts, observed);
  if (typeof context === 'string' || contents === undefined) return [];
  const decided = decideRole(context.present.role);
  const { present } = context;
  // The primary of a standby writes nothing, and runs no events.
  const role =
    decided.kind === 'serve' && (present.server.standby ?? present.server.leads)
      ? {
          decision: 'wait' as const,
          hasOpened: false,
          present: { ...present, server: { ...present.server, readOnly: true } },
        }
      : { decision: decided.kind, hasOpened: decided.kind === 'serve' && !decided.noted };
  return Object.entries(parts).flatMap(([part, wantsOf]) => {
    const name = `${service}/${part}`;
    const wants = wantsOf({ ...context, stage: name, contents, ...role });
    const because = "events and privileges follow the server's role";
    return wants.length === 0 ? [] : [sideStage({ service, name, timeoutMs: 300_000, because }, wants)];
  });
};
