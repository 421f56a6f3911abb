/** What is dangerous in an Auto Scaling group's own settings, its hooks and its refreshes. Pure. */

import { heartbeatMs } from '../../../cluster/lifecycle/hook-wait.ts';
import { shellWord } from '../../../lib/shell.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import type { GroupSetup, HookSetup, RefreshSetup } from '../../../providers/aws/group-setup.ts';
import type { Review } from './review.ts';

const command = (verb: string, group: GroupSetup, options: string): string =>
  `aws autoscaling ${verb} --auto-scaling-group-name ${shellWord(group.AutoScalingGroupName ?? '')} ${options}`;

const update = (group: GroupSetup, options: string): string =>
  command('update-auto-scaling-group', group, options);

const neededProcesses = ['Launch', 'Terminate', 'HealthCheck', 'ReplaceUnhealthy', 'AddToLoadBalancer'];

export const reviewScaling = (group: GroupSetup): Review => {
  const suspended = (group.SuspendedProcesses ?? []).map(({ ProcessName }) => ProcessName);
  const missed = neededProcesses.filter((name) => suspended.includes(name));
  const { OnDemandPercentageAboveBaseCapacity: share = 100, OnDemandBaseCapacity: base = 0 } =
    group.MixedInstancesPolicy?.InstancesDistribution ?? {};
  return {
    summary: 'lost hosts are replaced, and none is terminated to balance zones',
    risks: [
      !suspended.includes('AZRebalance') &&
        (group.AvailabilityZones ?? []).length > 1 && {
          risk: 'rebalancing',
          found: 'AZRebalance is on: the group may terminate a healthy host at any time',
          remedy: command('suspend-processes', group, '--scaling-processes AZRebalance'),
        },
      missed.length > 0 && {
        risk: 'suspended',
        found: `suspended: ${missed.join(', ')}; a lost host may get no working replacement`,
        remedy: `start all stopped instances, or the group terminates them. Once it shows all as healthy: ${command('resume-processes', group, `--scaling-processes ${missed.join(' ')}`)}`,
      },
      share < 100 &&
        base < (group.MaxSize ?? 0) && {
          risk: 'spot',
          found: 'the group may launch Spot instances: AWS can take several at once, and no hook holds them',
          remedy: 'set OnDemandPercentageAboveBaseCapacity to 100 in its mixed instances policy',
        },
    ],
  };
};

export const reviewHealthChecks = (group: GroupSetup): Review => {
  const types = (group.HealthCheckType ?? 'EC2').split(',').map((type) => type.trim());
  const routed = types.filter((type) => type === 'ELB' || type === 'VPC_LATTICE');
  const remedy = update(group, '--health-check-type EBS');
  return {
    summary: types.join(', '),
    risks: [
      routed.length > 0 && {
        risk: 'balancer-health',
        found: `${routed.join(', ')}: the group terminates each host that fails the balancer's check, as a replica or a recovering server may`,
        remedy,
      },
      !types.includes('EBS') && {
        risk: 'no-ebs-health',
        found: 'EBS is not checked: a host whose volume hangs is never replaced',
        remedy,
      },
    ],
  };
};

export const reviewZones = (group: GroupSetup): Review => {
  const zones = (group.AvailabilityZones ?? []).toSorted();
  const isStrict = group.AvailabilityZoneDistribution?.CapacityDistributionStrategy === 'balanced-only';
  const hasSeveral = (group.DesiredCapacity ?? 0) > 1;
  return {
    summary: zones.join(', '),
    risks: [
      hasSeveral &&
        zones.length < 3 && {
          risk: 'few-zones',
          found: `the group has only ${zones.join(' and ')}: the loss of one zone can take the majority`,
          remedy: 'give it subnets in three zones, then replace hosts one at a time',
        },
      hasSeveral &&
        zones.length >= 3 &&
        !isStrict && {
          risk: 'zone-drift',
          found: 'a launch that fails in one zone goes to another, which may then hold the majority',
          remedy: update(
            group,
            '--availability-zone-distribution CapacityDistributionStrategy=balanced-only',
          ),
        },
    ],
  };
};

const hookKinds = [
  {
    key: 'launchHook',
    option: 'cluster.launch_hook',
    transition: 'autoscaling:EC2_INSTANCE_LAUNCHING',
    without: 'a new host counts as in service before it has the data',
  },
  {
    key: 'terminationHook',
    option: 'cluster.termination_hook',
    transition: 'autoscaling:EC2_INSTANCE_TERMINATING',
    without: 'a host is terminated while the cluster still needs it',
  },
] as const;

/** One heartbeat may fail. */
const leastHeartbeatSeconds = (2 * heartbeatMs) / 1_000;

export const reviewHooks = (
  group: GroupSetup,
  hooks: readonly HookSetup[],
  cluster: Pick<ClusterConfig, 'launchHook' | 'terminationHook'>,
): Review => ({
  summary: `the group has ${cluster.launchHook} and ${cluster.terminationHook}`,
  risks: hookKinds.flatMap(({ key, option, transition, without }): Review['risks'] => {
    const name = cluster[key];
    if (name === undefined)
      return [
        {
          risk: 'no-hook',
          found: `${option} is not set: ${without}`,
          remedy: `set it on all hosts, and give the group a hook of that name for ${transition}`,
        },
      ];
    const settings = `--lifecycle-transition ${transition} --heartbeat-timeout 3600 --default-result ABANDON`;
    const remedy = command(
      'put-lifecycle-hook',
      group,
      `--lifecycle-hook-name ${shellWord(name)} ${settings}`,
    );
    const hook = hooks.find(
      (one) => one.LifecycleHookName === name && one.LifecycleTransition === transition,
    );
    if (hook === undefined)
      return [
        { risk: 'no-hook', found: `the group has no hook ${name} for ${transition}: ${without}`, remedy },
      ];
    const { HeartbeatTimeout = 3600, DefaultResult } = hook;
    return [
      HeartbeatTimeout < leastHeartbeatSeconds && {
        risk: 'short-hook',
        found: `${name} ends after ${HeartbeatTimeout} s without a heartbeat, and the agent sends one every ${heartbeatMs / 1_000} s`,
        remedy,
      },
      key === 'launchHook' &&
        DefaultResult === 'CONTINUE' && {
          risk: 'hook-continues',
          found: `when ${name} times out, ${without}`,
          remedy,
        },
    ];
  }),
});

/** How long a Network Load Balancer may take before it checks a new target. */
const warmupSeconds = 300;

/** A group does not store the preferences of its next refresh, so the last one stands for it. */
export const reviewRefresh = (group: GroupSetup, refresh: RefreshSetup): Review => {
  const { InstanceWarmup, MinHealthyPercentage } = refresh?.Preferences ?? {};
  const warmup = InstanceWarmup ?? group.DefaultInstanceWarmup ?? (refresh && group.HealthCheckGracePeriod);
  const healthy =
    MinHealthyPercentage ?? group.InstanceMaintenancePolicy?.MinHealthyPercentage ?? (refresh && 90);
  const whose = refresh === undefined ? "the group's default" : 'the last refresh';
  return {
    summary:
      refresh === undefined ? 'none in the last six weeks' : 'the last one launched before it terminated',
    risks: [
      (group.TargetGroupARNs ?? []).length > 0 &&
        warmup !== undefined &&
        warmup < warmupSeconds && {
          risk: 'short-warm-up',
          found: `${whose} has a warm-up of ${warmup} s: old hosts can go before the balancer uses the new ones`,
          remedy: `start the next refresh with InstanceWarmup ${warmupSeconds}`,
        },
      healthy !== undefined &&
        healthy < 100 && {
          risk: 'terminates-first',
          found: `${whose} keeps ${healthy}% of the hosts: a host is terminated before its replacement has the data`,
          remedy: 'start the next refresh with MinHealthyPercentage 100 and MaxHealthyPercentage 110',
        },
    ],
  };
};
