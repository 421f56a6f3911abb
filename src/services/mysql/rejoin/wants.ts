/** The wants of an old primary or a read replica that repairs itself, until the daemon orders its rebuild. Pure. */

import type { DesiredStage, RefuseWant, Want } from '../../../model/want.ts';
import { sideStage } from '../../common/desired-stage.ts';
import { note, waitFor } from '../desired/steps.ts';
import { selectErrant } from '../gtid/select.ts';
import { savedNote } from '../notes.ts';
import type { RoleContext } from '../replication/desired/context.ts';
import { findingNote, findingWants, sourceOf } from './finding.ts';
import { savedErrant, savedFile, saveFailure } from './repair.ts';
import { type Returned, returnedOf, wasPrimary } from './returned.ts';
import { savedPath, saveEffect, saveWant } from './unacknowledged.ts';

const saveWants = (context: RoleContext, returned: Returned): readonly Want[] => {
  const { stage, input, dialect, present } = context;
  const { errant = [], primaryHas = '', unacknowledged, held } = returned;
  if (!unacknowledged || errant.length === 0 || savedFile(context) !== undefined) return [];
  const { server } = present.marker;
  const { executed } = present.server;
  const file = savedPath(input.service, held.epoch, server);
  const selection = selectErrant(dialect.name, errant, executed, primaryHas);
  const notes = {
    ...savedNote(input.service).write({ server, executed, file }),
    ...(wasPrimary(context, returned) && findingNote(sourceOf(context), returned, errant, file)),
  };
  const save = saveWant(stage, file, input.options.datadir, selection, saveEffect(present.role, returned));
  return [save, note(stage, 'saved', { notes }, save.step.because)];
};

/** A stage of its own, so that a failure is retried while the role stage reports it to the operator. */
export const repairStages = (context: RoleContext): readonly DesiredStage[] => {
  const { service } = context.input;
  const name = `${service}/rejoin`;
  const returned = returnedOf(context);
  const own = { ...context, stage: name };
  if (returned === undefined) return [];
  const isFormer = wasPrimary(context, returned);
  const wants = [...(isFormer ? findingWants(own, returned) : []), ...saveWants(own, returned)];
  const because = isFormer ? 'this server was the primary' : 'this read replica is ahead of the new primary';
  return wants.length === 0 ? [] : [sideStage({ service, name, timeoutMs: 10_000, because }, wants)];
};

/** What an errant server does: it waits if it repairs itself. `refusal`: what the operator sees otherwise. */
export const repairWant = (context: RoleContext, refusal: RefuseWant): Want => {
  const returned = returnedOf(context);
  if (returned?.unacknowledged !== true) return refusal;
  const cannot = (why: string): Want => ({ ...refusal, because: `${refusal.because}; ${why}` });
  const wait = (until: string, because: string): Want => waitFor('barrier', until, ['this host'], because);
  const { errant, held } = returned;
  if (errant === undefined)
    return waitFor('barrier', 'the primary is writable', ['its agent'], 'this server may repair itself');
  const file = savedFile(context);
  const names = ((file && savedErrant(context, returned)) || errant).map(({ name }) => name).join(', ');
  const origin = wasPrimary(context, returned)
    ? `its epoch ${held.epoch} as the primary`
    : `the primary of epoch ${held.epoch}`;
  const what = `no replica has acknowledged ${names}, from ${origin}`;
  if (file === undefined) {
    const failure = saveFailure(context, returned);
    return failure === undefined
      ? wait('its errant transactions are saved', what)
      : cannot(`no replica has acknowledged them, but they could not be saved: ${failure}`);
  }
  const { rebuild: order } = context.facts;
  const { reasons = [], lasting = false } = (order?.kind === 'look' ? order.hindered : undefined) ?? {};
  const why = reasons.map(({ because }) => `; ${because}`).join('');
  if (!lasting)
    return wait('the server is rebuilt automatically', `${what}; they are saved in ${file}${why}`);
  return {
    ...refusal,
    because: `${refusal.because}; they are among those saved in ${file}, but it cannot rebuild itself${why}`,
    remedy: reasons.map(({ remedy }) => remedy).join('; '),
  };
};
