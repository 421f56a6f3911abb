/** The restarts of all hosts that are pending for a maintenance window. Pure. */

import { isOpen, showWindow } from '../../model/maintenance.ts';
import type { OverviewMaintenance } from '../../model/overview.ts';
import { maintenanceObstacle, needsSwitchover } from '../../operations/switchover/maintenance.ts';
import type { Host, OverviewInput } from './input.ts';

export const maintenanceOf = (
  { facts }: OverviewInput,
  hosts: readonly Host[],
): readonly OverviewMaintenance[] =>
  hosts.flatMap(({ member: { id: instance }, status }) =>
    (status?.about?.scheduled ?? []).map(({ unit, opens, closes }) => ({
      instance,
      unit,
      opens,
      closes,
      switchover: needsSwitchover(facts, instance),
    })),
  );

export const maintenanceRemark = ({ facts, own }: OverviewInput, restart: OverviewMaintenance): string => {
  const { instance, unit, switchover } = restart;
  const what = `${instance} ${switchover ? 'switches over and ' : ''}restarts ${unit}`;
  if (!isOpen(restart, facts.at.wall))
    return `${what} in the next maintenance window, ${showWindow(restart)}`;
  const wait = switchover
    ? (maintenanceObstacle(facts, own) ?? 'it is next, unless agent switchover --dry-run objects')
    : 'it waits for its turn';
  return `${what} in this maintenance window, ${showWindow(restart)}: ${wait}`;
};
