/** What the overview says of servers that lack something, or whose settings are not the primary's. Pure. */
import type { Warning } from '../../model/overview.ts';
import { docPage } from '../../model/remedies.ts';
import type { Finding } from './causes.ts';
import { type Host, problemOf } from './input.ts';
import { publishedByHost } from './server-problems.ts';

export const equipmentProblems = (hosts: readonly Host[], service: string): readonly Finding[] =>
  hosts.flatMap((host) => {
    const { lacks, readOnly } = publishedByHost(host, service);
    const outcome = readOnly ? 'so it is promoted only if no other replica can be' : 'which its data needs';
    const remedy = `install that there; the option packages does so on every host (${docPage('failover')})`;
    return lacks.length === 0
      ? []
      : problemOf(host, 'degraded', `its server lacks ${lacks.join(', ')}, ${outcome}`, remedy);
  });

export const settingWarnings = (hosts: readonly Host[], service: string): readonly Warning[] =>
  hosts.flatMap((host): readonly Warning[] => {
    const { differs } = publishedByHost(host, service);
    if (differs.length === 0) return [];
    const because = `${host.name} has other values than the primary for ${differs.join(', ')}, so a failover would change them`;
    return [
      {
        kind: 'configuration',
        because,
        remedy: 'put them into settings on all hosts, and let pending restarts happen',
      },
    ];
  });
