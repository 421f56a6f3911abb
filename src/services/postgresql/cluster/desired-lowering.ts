/** Lowers the limits that no standby may have below its primary's. That takes a restart of the primary, without a switchover. Pure. */

import { isOpen, windowAt } from '../../../model/maintenance.ts';
import type { UnitWant, Want } from '../../../model/want.ts';
import { isReader } from '../../../protocol/record/readers.ts';
import { isMoving } from '../../../protocol/succession/election/outage.ts';
import { drainPoolers } from '../../common/replication/sessions.ts';
import { loweredNote } from '../notes.ts';
import { markerOf } from '../observed.ts';
import { asked } from '../settings.ts';
import { tunedSettings } from '../tuning.ts';
import { memberPlacesOf } from './places.ts';
import { defaultLimits } from './program.ts';
import { memberDiskOf, reportBy, serverOf } from './reports.ts';
import { noteStep, type Pass, removeStep, writeStep } from './steps.ts';

const configuresLess = ({ input, observed }: Pass): boolean => {
  const values = { ...tunedSettings(input, markerOf(observed) ?? {}), ...asked(input) };
  return Object.entries(defaultLimits).some(
    ([name, preset]) => Number(values[name] ?? preset) < Number(serverOf(observed)?.limits[name]),
  );
};

/** A stored version ends with this restart, once all others have it and stream. With files, a person asks for it. */
const endsRollout = ({ input, facts }: Pass, unit: UnitWant): boolean => {
  const window = input.options.maintenance_window;
  const now = facts.at.wall;
  return (
    input.config.configuration?.store !== undefined &&
    facts.state.loaded[unit.name]?.cold === unit.cold &&
    !isMoving(facts) &&
    (window === undefined || isOpen(windowAt(window, now), now)) &&
    facts.peers.every(
      ({ instance, status }) =>
        status?.rollout?.state === 'taken' &&
        (reportBy(input, facts, instance).streams || isReader(input.config, facts, instance)),
    )
  );
};

/** The server's unit, after the mark by which its start lowers the limits. Unasked, that is tried once for the same settings. */
export const withLowering = (pass: Pass, unit: UnitWant): readonly Want[] => {
  const { input, facts, observed } = pass;
  if (facts.isPreview) return [configuresLess(pass) ? { ...unit, interruptsPrimary: true } : unit];
  const server = serverOf(observed);
  if (server === undefined) return [unit];
  const start = observed.unit.kind === 'known' ? observed.unit.value.invocation : undefined;
  const noted = loweredNote(input.service);
  const { lowering: mark } = memberPlacesOf(input);
  const tried = noted.read(facts.state);
  const canLower = !server.readOnly && server.raised.length > 0 && start !== undefined;
  const isDue =
    canLower &&
    unit.again === undefined &&
    (tried.settings !== unit.cold || tried.start === start) &&
    endsRollout(pass, unit);
  const isWanted = isDue || (canLower && facts.state.restartRequests?.[unit.name] === start);
  const because = isWanted ? `the restart lowers ${server.raised.join(', ')}` : 'the restart is over';
  const marking =
    isWanted === memberDiskOf(observed)?.isLowering
      ? []
      : [isWanted ? writeStep(pass, mark, '', because) : removeStep(pass, mark, because)];
  const draining = drainPoolers(pass.stage, memberPlacesOf(input).target, because);
  if (isDue)
    return [
      noteStep(pass, noted.write({ settings: unit.cold, start }), because),
      ...marking,
      draining,
      { ...unit, again: { restart: 'free', restartBecause: because, because } },
    ];
  if (isWanted && unit.restart === 'free') return [...marking, draining, unit];
  const isDone = server.raised.length === 0 && !noted.isEmpty(facts.state);
  return [...(isDone ? [noteStep(pass, noted.clear(), because)] : []), ...marking, unit];
};
