/** Servers that restart or have crashed, and how far a rolling restart has come. Pure. */

import { counted } from '../../../lib/style.ts';
import { settingsStage } from '../../../model/plan.ts';
import { unitNameOf } from '../../../model/program.ts';
import { lastKnown } from '../../../model/reading.ts';
import { type Finding, on } from '../causes.ts';
import { type OverviewInput, onHost, problemOf } from '../input.ts';
import { roughly } from '../service-table.ts';
import { hasExited, isBroken, nouns, type PulsarServer } from './servers.ts';

/** For so long after a crash the cluster is degraded, ms. */
const unsteadyMs = 120_000;
/** For so long it is mentioned, ms. */
const mentionedMs = 86_400_000;

const mostNamed = 3;

const logOf = ({ host, profile }: PulsarServer): string =>
  onHost(`journalctl -u ${unitNameOf(profile)} -n 50`, host);

const hasTurn = ({ facts }: OverviewInput, { host, profile }: PulsarServer): boolean =>
  lastKnown(facts.roles)?.value.tickets?.some(
    ({ instance, unit, ended }) =>
      ended === undefined && instance === host.member.id && unit === unitNameOf(profile),
  ) === true;

const wantsTurn = ({ host, profile }: PulsarServer): boolean =>
  host.status?.governor?.wants.includes(unitNameOf(profile)) === true;

/** Whether a restart is pending, even if the server may not request its turn yet, like ZooKeeper's leader. */
const isDue = (server: PulsarServer): boolean =>
  wantsTurn(server) || server.host.status?.about?.pending?.includes(unitNameOf(server.profile)) === true;

/** Its host keeps the turn then, so that no other restarts with those settings. */
const hasRejectedSettings = ({ host, service }: PulsarServer): boolean =>
  host.status?.about?.stages.some(
    ({ name, result }) => name === settingsStage(service) && result === 'failed',
  ) === true;

/**
 * What is left of a rolling restart: a sentence with a leading space, or nothing. It counts no steps, because a server that is not
 * due may be done, or its agent may have yet to see the change.
 */
export const rollOf = (input: OverviewInput, servers: readonly PulsarServer[]): string => {
  const holder = servers.find((server) => hasTurn(input, server));
  if (holder !== undefined && hasRejectedSettings(holder))
    return servers.some((server) => server !== holder && isDue(server))
      ? ` Restarts are on hold until the ${nouns[holder.profile]} settings of ${holder.host.name} are corrected.`
      : '';
  const next = holder ?? servers.find(wantsTurn);
  if (next === undefined) return '';
  const alike = servers.filter(({ profile }) => profile === next.profile);
  const later = alike.filter((server) => server !== next && isDue(server)).map(({ host }) => host.name);
  const then =
    later.length === 0
      ? ''
      : `, then ${later.length > mostNamed ? `${later.length} more` : later.join(', ')}`;
  const others = new Set(
    servers
      .filter((server) => !alike.includes(server) && isDue(server))
      .map(({ profile }) => `${nouns[profile]}s`),
  );
  const rest = others.size === 0 ? '' : `; also due: ${[...others].join(', ')}`;
  return ` Rolling restart: ${nouns[next.profile]}s, ${holder === undefined ? 'next' : 'now'} ${next.host.name}${then}${rest}.`;
};

const restartOf = (input: OverviewInput, server: PulsarServer): readonly Finding[] => {
  const { host, service, profile } = server;
  const isPlanned = hasTurn(input, server) && !hasRejectedSettings(server);
  if (!hasExited(server) && !(isPlanned && isBroken(server))) return [];
  const because = `its ${nouns[profile]} ${isPlanned ? 'is restarting in its turn' : 'has stopped or restarted since its last check'}`;
  return [
    {
      ...problemOf(
        host,
        'degraded',
        because,
        `agent status --watch # it comes back by itself; if not, ${logOf(server)}`,
      ),
      is: on([host.member.id], `down ${service}`),
      after: on([host.member.id], `stage ${service}`),
    },
  ];
};

export const restartsOf = (
  input: OverviewInput,
  servers: readonly PulsarServer[],
): { readonly problems: readonly Finding[]; readonly remarks: readonly string[] } => {
  const now = input.here?.now ?? input.facts.at.wall;
  const crashed = servers.flatMap((server) => {
    const {
      host,
      service,
      profile,
      published: { crashes, startedAt },
    } = server;
    if (crashes === undefined || startedAt === undefined || host.status === undefined) return [];
    const ageMs = now - startedAt;
    const because = `its ${nouns[profile]} crashed ${roughly(ageMs)} ago (${counted(crashes, 'restart')} by systemd)`;
    return [
      {
        ageMs,
        problem: {
          ...problemOf(
            host,
            'degraded',
            because,
            `agent status --watch # this ends once it has run for ${roughly(unsteadyMs)}; for the cause, ${logOf(server)}`,
          ),
          is: on([host.member.id], `down ${service}`),
        },
      },
    ];
  });
  return {
    problems: [
      ...crashed.flatMap(({ ageMs, problem }) => (ageMs < unsteadyMs ? [problem] : [])),
      ...servers.flatMap((server) => restartOf(input, server)),
    ],
    remarks: crashed.flatMap(({ ageMs, problem }) =>
      ageMs >= unsteadyMs && ageMs < mentionedMs ? [problem.because] : [],
    ),
  };
};
