/** `agent rebuild` for a member: whether it is safe, what it gives up, and its steps (docs/postgresql/operations.md). Pure. */

import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { RebuildDecision, RebuildPlan, RebuildView } from '../../../model/rebuild.ts';
import type { Objection } from '../../../model/switchover.ts';
import type { DesiredStage, Want } from '../../../model/want.ts';
import { isReader } from '../../../protocol/record/readers.ts';
import { sideStage } from '../../common/desired-stage.ts';
import { objectionsFrom } from '../../common/replication/rebuild-objections.ts';
import type { RebuildScope } from '../../common/replication/rebuild-scope.ts';
import {
  acknowledgersOf,
  otherReplicas,
  rebuildScopeOf,
  refuseRebuild,
} from '../../common/replication/rebuild-scope.ts';
import { evenFull, waitFor } from '../../common/wants.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { placesOf } from '../places.ts';
import { serverCommand } from '../steps.ts';
import { donorsOf, orderWants } from './desired-fill.ts';
import type { MemberFile, ServerState } from './observed.ts';
import { keptPrefix } from './places.ts';
import { divergence } from './position.ts';
import { hasJustCopied, isFresh } from './rejoin.ts';
import {
  holderReport,
  incarnationOf,
  inProtocol,
  isHolder,
  memberDiskOf,
  memberOf,
  reportBy,
  serverOf,
} from './reports.ts';
import type { Pass } from './steps.ts';

/** Two hosts that are ordered at once see each other's order within this time, ms. */
const publishedMs = 2_000;

const objectionsOf = (
  input: Input,
  scope: RebuildScope,
  server: ServerState | undefined,
): readonly Objection[] => {
  const { pauses, writes, moving, primaryIsWritable, majority, others } = objectionsFrom;
  const own = writes(scope, server !== undefined && !inProtocol(server).readOnly);
  if (own.length > 0) return [...pauses(scope), ...own];
  const isNeeded =
    !isReader(input.config, scope.facts) &&
    server?.streams === true &&
    !otherReplicas(scope).some(({ instance }) => reportBy(input, scope.facts, instance).streams);
  const alone = {
    because: 'no other replica receives the commits of the primary',
    remedy: 'fix another replica first: agent status',
  };
  return [
    ...[pauses, moving, primaryIsWritable, majority, others].flatMap((find) => find(scope)),
    ...(isNeeded ? [alone] : []),
  ];
};

const errantOf = (
  input: Input,
  facts: Facts,
  server: ServerState | undefined,
): readonly string[] | undefined => {
  const primary = holderReport(input, facts);
  if (server === undefined || primary === undefined) return undefined;
  return server.system === primary.system
    ? divergence(server.executed, primary.executed)
    : ['all data of this server'];
};

const isFollowing = (input: Input, facts: Facts, server: ServerState | undefined): boolean =>
  server?.streams === true &&
  server.source === holderReport(input, facts)?.address &&
  errantOf(input, facts, server)?.length === 0;

const decideRebuild = (input: Input, facts: Facts, observed: Observed): RebuildDecision => {
  const scope = rebuildScopeOf(input, facts, incarnationOf(facts, observed));
  if ('kind' in scope) return scope;
  const member = memberOf(observed);
  const server = serverOf(observed);
  const { data, folder } = placesOf(input);
  if (member?.incarnation !== scope.incarnation || member.phase === 'single')
    return refuseRebuild(
      `${data} holds no data of this cluster`,
      'see what is there and what to do about it: agent explain',
    );
  const reasons = objectionsOf(input, scope, server);
  if (reasons.length > 0) return { kind: 'refuse', reasons };
  if (facts.rebuild?.kind === 'look' && facts.rebuild.copy !== undefined)
    return refuseRebuild(
      "--copy is for MariaDB and MySQL: PostgreSQL's replicas are physical copies of the primary, and any of them will do",
      'leave --copy out',
    );
  const [from = scope.primary] = donorsOf(input, facts);
  const errant = errantOf(input, facts, server);
  const { dataBytes } = reportBy(input, facts, from.instance);
  const { freeBytes = 0, totalBytes = 0 } = memberDiskOf(observed) ?? {};
  const plan: RebuildPlan = {
    kind: 'plan',
    server: member.server,
    datadir: data,
    keptIn: folder,
    writer: scope.primary,
    from,
    freeBytes,
    totalBytes,
    ...(errant && { errant }),
    ...(input.options.backup && !hasJustCopied(input, facts, member) && { mends: true }),
    ...(dataBytes !== undefined && { comingBytes: dataBytes }),
    ...acknowledgersOf(scope),
  };
  return isFollowing(input, facts, server) ? { kind: 'well', plan } : plan;
};

const progressOf = (input: Input, facts: Facts, observed: Observed): Pick<RebuildView, 'going'> => {
  const order = memberDiskOf(observed)?.order;
  const member = memberOf(observed);
  if (order?.kind === 'ok' && order.value.fill) return { going: { ...order.value.fill, steps: ['aside'] } };
  // New data that does not start may be replaced again.
  return member?.fill && isFresh(input, facts, member)
    ? { going: { ...member.fill, steps: ['aside', 'filled'], broken: true } }
    : {};
};

export const assessRebuild = (input: Input, facts: Facts, observed: Observed): RebuildView => {
  const member = memberOf(observed);
  const server = serverOf(observed);
  const disk = lastKnown(observed.disk)?.value;
  const { data, folder } = placesOf(input);
  return {
    decision: decideRebuild(input, facts, observed),
    seen: disk !== undefined && memberDiskOf(observed) !== undefined,
    ...(member && { server: member.server }),
    ...progressOf(input, facts, observed),
    datadir: data,
    whole:
      isFollowing(input, facts, server) || (server?.readOnly === false && isHolder(facts, member?.server)),
    kept: (disk?.folder ?? [])
      .filter((name) => name.startsWith(keptPrefix))
      .map((name) => `${folder}/${name}`),
    removing: false,
  };
};

/** Undefined unless an operator's order for this data holds now. */
export const rebuildWants = (pass: Pass, { server }: MemberFile): readonly Want[] | undefined => {
  const { input, facts, observed } = pass;
  const order = facts.rebuild;
  if (
    order?.kind !== 'go' ||
    order.server !== server ||
    !['plan', 'well'].includes(decideRebuild(input, facts, observed).kind)
  )
    return undefined;
  const due = (order.toldSince ?? facts.at.mono) + publishedMs;
  if ((facts.peersAsked ?? 0) >= due)
    return orderWants(pass, { method: 'copy', keeps: !order.discards }, 'an operator asked for it');
  const until = 'the other agents know of the rebuild';
  return [{ ...waitFor('barrier', until, ['the other agents'], 'one host at a time'), due }];
};

export const forgetStages = (input: Input, { rebuild }: Facts): readonly DesiredStage[] => {
  const { service } = input;
  if (rebuild?.kind !== 'forget') return [];
  const name = `${service}/forget`;
  const timeoutMs = 3_600_000;
  const argv = ['rm', '-rf', '--one-file-system', '--', ...rebuild.kept];
  const removal = serverCommand(input, 'rm', { argv, timeoutMs, because: 'an operator asked for it' }, name);
  return [sideStage({ service, name, timeoutMs }, [evenFull(removal)])];
};
