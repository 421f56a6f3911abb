/** Finds the remedy of a failing check or a waiting stage: its own if it has one, else the one for its kind. Pure. */
import type { FailingCheck, HealthSummary, Reasons } from '../../model/peer.ts';
import { noAction } from '../../model/remedies.ts';
import { type Cause, type Finding, on } from './causes.ts';
import { type Host, type OwnDetails, onHost, reasonsAt } from './input.ts';

/** A cycle starts what is stopped, and puts a server in its role. */
export const runCycle = 'agent once # its agent does the same in the next cycle';

/** For a wait without a remedy of its own. */
export const goesOn = 'agent status --watch # the agent goes on by itself once that is so';

const restart = (service: string): string => `agent restart ${service}`;
const rejoinRaft = (): string =>
  'systemctl restart orchestrator # unless an election ends this within seconds';
const acknowledge = (): string => "acknowledge it in Orchestrator's web interface, under Audit, Recovery";

/** By the name of the check. They also serve for agents of earlier releases, which send no remedies. */
const byCheck: ReadonlyMap<string, (service: string) => string> = new Map([
  ['process', () => runCycle],
  ...['health', 'store', 'serving', 'write', 'router'].map((check) => [check, restart] as const),
  ['disk', () => 'free space there, or grow the volume: aws ec2 modify-volume --volume-id VOLUME --size GIB'],
  ['backup', () => 'agent backup now'],
  ['backup-proof', () => 'agent backup verify'],
  ['quorum', rejoinRaft],
  ['leader', rejoinRaft],
  ['topology', () => noAction],
  [
    'recoveries',
    () => "agent resume --cluster # if a person turned them off, enable them in Orchestrator's web interface",
  ],
  ['active-recovery', () => `${acknowledge()}, if it has not ended after a minute`],
  ['blocked-recovery', acknowledge],
  ['last-recovery', acknowledge],
]);

type Checked = Pick<FailingCheck, 'service' | 'check' | 'level'>;
type Reason = Reasons['verdicts'][number];

/**
 * A check that is neither listed nor has a remedy says in its reason what to correct. `verdict`: absent if its host has sent no
 * reason, as an agent of an earlier release does not.
 */
export const remedyOfCheck = ({ service, check, level }: Checked, verdict: Reason | undefined): string =>
  verdict?.remedy ??
  (byCheck.get(check) ?? (level === 'listen' ? restart : undefined))?.(service) ??
  (verdict === undefined
    ? `agent check ${service} # the reason was not sent`
    : 'agent once # after you have corrected what the check has found');

/** What would explain the wait: the role store, or a host that it waits for. */
export const awaitedBy = ({ waitsFor = '' }: HealthSummary['stages'][number]): readonly Cause[] =>
  waitsFor
    .split(', ')
    .flatMap((awaited) =>
      awaited === 'the role store'
        ? ['role store' as const]
        : on(awaited.split(' ', 1), 'silent', 'paused', 'absent'),
    );

const waitOf = ({ status }: Host, reasons: Reasons | undefined, stages: readonly string[]) =>
  stages.flatMap((name) => {
    const stage = status?.about?.stages.find((one) => one.name === name && one.result === 'waiting');
    return stage === undefined ? [] : [{ stage, detail: reasons?.stages.find((one) => one.name === name) }];
  })[0];

/**
 * Gives a server's problem the reason and the remedy of the stage that waits to end it. That wait is then no problem of its own.
 */
export const withWaits = (
  findings: readonly Finding[],
  hosts: readonly Host[],
  own: OwnDetails,
): readonly Finding[] => {
  const told: string[] = [];
  const explained = findings.map((finding): Finding => {
    const host = hosts.find(({ member }) => member.id === finding.instance);
    const wait = host && waitOf(host, reasonsAt(host, own), finding.stages ?? []);
    if (host === undefined || wait === undefined) return finding;
    const { stage, detail } = wait;
    const after = [...(finding.after ?? []), ...awaitedBy(stage)];
    if (detail === undefined) return { ...finding, after };
    told.push(`${host.member.id} ${stage.name}`);
    const otherwise = [onHost(runCycle, host), noAction].includes(finding.remedy) ? goesOn : finding.remedy;
    const remedy = detail.remedy === undefined ? otherwise : onHost(detail.remedy, host);
    return { ...finding, because: `${finding.because}; ${stage.name} ${detail.reason}`, remedy, after };
  });
  return explained.filter(({ instance, source }) => !told.includes(`${instance} ${source?.stage}`));
};
