/** Plans a user, and gives it its data back when a new image has given it another id. */
import type { Step } from '../../../model/step.ts';
import type { OwnedData, UserWant } from '../../../model/want.ts';
import { runningUnits } from '../rejected.ts';
import { type PlanContext, skipped, stepId, type WantPlan } from '../want-plan.ts';

/**
 * Changes only what has the sample's ids, and follows no link. The sample goes last, so an interrupted run is repeated. Root's files
 * are never given away.
 */
const handOver = `set -e
cd -P "$1"; sample=./$2; user=$3
uid=$(stat -c %u "$sample"); gid=$(stat -c %g "$sample"); group=$(id -g "$user")
[ "$uid" != 0 ]
find . ! -path "$sample" -uid "$uid" -execdir chown -h "$user" {} +
[ "$gid" = 0 ] || find . ! -path "$sample" -gid "$gid" -execdir chgrp -h "$group" {} +
sync -f .
chown -h "$user:$group" "$sample"`;

const handOverSteps = (
  name: string,
  { directory, sample }: OwnedData,
  { stage, current }: PlanContext,
): readonly Step[] => {
  const { owner = name, type } = current.files.get(`${directory}/${sample}`) ?? {};
  if (owner === name || owner === 'root' || type === 'link') return [];
  return [
    {
      id: stepId(stage.name, 'command.run', `hand-over${directory}`),
      kind: 'command.run',
      argv: ['/bin/sh', '-c', handOver, 'sh', directory, sample, name],
      shown: `chown of ${directory}`,
      timeoutMs: 3_600_000,
      because: `the data in ${directory} belongs to ${owner}, and is given to ${name}`,
    },
  ];
};

export const planUser = (want: UserWant, context: PlanContext): WantPlan => {
  const { name, home, owns = [] } = want;
  const { stage, current } = context;
  const because = `the user does not exist; wanted: ${want.because}`;
  const create: Step = {
    id: stepId(stage.name, 'user.create', name),
    kind: 'user.create',
    because,
    name,
    home,
  };
  // A server that runs has what it needs, whoever owns its files.
  const isInUse = runningUnits(stage).some((unit) => current.units.get(unit.name)?.active === 'active');
  const steps = [
    ...(current.users.has(name) ? [] : [create]),
    ...(isInUse || !current.online ? [] : owns.flatMap((data) => handOverSteps(name, data, context))),
  ];
  return steps.length === 0 ? skipped(name, 'the user exists') : { steps };
};
