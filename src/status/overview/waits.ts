/** Ties a waiting stage to what it waits for, and to the server's problem that it would end. Pure. */
import type { HealthSummary, Reasons } from '../../model/peer.ts';
import { noAction, runCycle } from '../../model/remedies.ts';
import { type Cause, type Finding, on } from './causes.ts';
import { type Host, type OwnDetails, onHost, reasonsAt } from './input.ts';
import { goesOn, isMended } from './remedies.ts';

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

/** Nobody has to run a cycle that the agent runs anyway. If that agent is held up, its own problem is the cause. */
const leftToAgent = (finding: Finding, hosts: readonly Host[]): Finding => {
  const host = hosts.find((one) => finding.remedy === onHost(runCycle, one));
  if (host?.status === undefined) return finding;
  const after = [...(finding.after ?? []), ...on([host.member.id], 'paused', 'agent')];
  return { ...finding, remedy: isMended, after };
};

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
  return explained
    .filter(({ instance, source }) => !told.includes(`${instance} ${source?.stage}`))
    .map((finding) => leftToAgent(finding, hosts));
};
