/** Decides when a member's server may restart, and when it must although its files are unchanged. Pure. */

import { isOpen, type WindowTimes, windowAt } from '../../../model/maintenance.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { UnitWant } from '../../../model/want.ts';
import { activeEpoch } from '../../../protocol/record/epochs.ts';
import { isReader } from '../../../protocol/record/readers.ts';
import { voterIds } from '../../../protocol/record/voters/listed.ts';
import { isMoving } from '../../../protocol/succession/election/outage.ts';
import type { ServerState } from './observed.ts';
import { limitSettings } from './program.ts';
import { holderReport, isHolder, memberOf, reportBy, serverOf } from './reports.ts';
import type { Pass } from './steps.ts';

type Rule = Pick<UnitWant, 'restart' | 'restartBecause'>;

const free = (restartBecause: string): Rule => ({ restart: 'free', restartBecause });

const isNeededToAcknowledge = ({ input, facts }: Pass, { streams }: ServerState): boolean =>
  streams &&
  !isReader(input.config, facts) &&
  facts.peers.filter(({ instance }) => reportBy(input, facts, instance).durability?.acknowledges).length <
    (activeEpoch(facts)?.lossless?.acks ?? 0);

const ruleOf = (pass: Pass, server: ServerState | undefined, isPending: boolean): Rule => {
  const { facts, observed } = pass;
  const member = memberOf(observed);
  if (member?.phase === 'blank' || server?.isMember === false) return free('it has no role yet');
  if (server === undefined)
    return lastKnown(observed.unit)?.value.active === 'active'
      ? { restart: 'held', restartBecause: 'its server does not answer yet' }
      : free('it does not run');
  if (isHolder(facts, member?.server)) {
    if (voterIds(facts).length === 1) return free('no other host depends on it');
    return server.raised.length > 0 && !isPending && server.leads === undefined
      ? free('only its own restart lowers a limit')
      : { restart: 'held', restartBecause: 'it is the primary: switch over first (agent switchover)' };
  }
  if (isMoving(facts)) return { restart: 'held', restartBecause: 'the primary is changing' };
  return isNeededToAcknowledge(pass, server)
    ? { restart: 'held', restartBecause: 'too few other replicas acknowledge commits' }
    : { restart: 'governed', restartBecause: 'one replica at a time' };
};

/** The limits that a restart would change: the start takes them from the primary's WAL. */
const limitsAgainst = ({ input, facts, observed }: Pass, { limits, raised }: ServerState) => {
  const primary =
    holderReport(input, facts) ?? observed.cluster?.outside?.servers.find(({ readOnly }) => !readOnly);
  const excess = (name: string): number =>
    Number(limits[name]) - Number(primary?.readOnly === false ? primary.limits[name] : undefined);
  return {
    low: limitSettings.filter((name) => excess(name) < 0),
    high: raised.filter((name) => excess(name) > 0),
  };
};

const whyAgain = (pass: Pass, server: ServerState): string | undefined => {
  const { high } = limitsAgainst(pass, server);
  const installed = pass.observed.binaries?.version;
  if (installed !== undefined && installed !== server.version)
    return `PostgreSQL ${installed} is installed, and ${server.version} runs`;
  return high.length > 0 && server.lagSeconds === 0
    ? `the primary has lowered ${high.join(', ')}`
    : undefined;
};

const hourMs = 3_600_000;

/** Each hour is a window for a server whose package was replaced. New sessions load the new libraries, which may not fit it. */
const windowOf = ({ input, facts, observed }: Pass): WindowTimes | undefined => {
  const running = serverOf(observed)?.version;
  const installed = observed.binaries?.version;
  const isReplaced = running !== undefined && installed !== undefined && running !== installed;
  const option = isReplaced
    ? { period: hourMs, offset: 0, length: hourMs }
    : input.options.maintenance_window;
  return option && windowAt(option, facts.at.wall);
};

export const governed = (pass: Pass, unit: UnitWant): UnitWant => {
  const { facts, observed } = pass;
  const server = serverOf(observed);
  const { low = [] } = server?.isReplayPaused ? limitsAgainst(pass, server) : {};
  if (low.length > 0)
    return {
      ...unit,
      again: { ...free('it replays nothing'), because: `the primary has raised ${low.join(', ')}` },
    };
  const because = server && whyAgain(pass, server);
  const rule = ruleOf(
    pass,
    server,
    because !== undefined || facts.state.loaded[unit.name]?.cold !== unit.cold,
  );
  const times = rule.restart === 'free' ? undefined : windowOf(pass);
  return {
    ...unit,
    ...rule,
    ...(because !== undefined && { again: { ...rule, because, canWait: true } }),
    ...(times && { window: { times, isOpen: isOpen(times, facts.at.wall) } }),
  };
};
