/** The optional stages of a standby: its primary stays read-only and replicates from the source. Pure. */

import type { Facts } from '../../../model/facts.ts';
import { field } from '../../../model/fields.ts';
import { declareNote } from '../../../model/note.ts';
import { lastKnown } from '../../../model/reading.ts';
import { sourceKey } from '../../../model/source.ts';
import type { DesiredStage, Want } from '../../../model/want.ts';
import { decideRole } from '../../../protocol/role/decide.ts';
import { originOf } from '../../../protocol/terms/origin.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import { tlsPaths } from '../../../tls/member-paths.ts';
import { sideStage } from '../../common/desired-stage.ts';
import { authorityFileOf } from '../../common/source-option.ts';
import { directoryWant, rootFile } from '../../common/wants.ts';
import { accountRules } from '../accounts/rules.ts';
import { accountStatements } from '../accounts/statements.ts';
import { loginTag } from '../accounts/wanted.ts';
import { hadPrimary } from '../datadir/desired/adoption.ts';
import { note, sql, waitFor } from '../desired/steps.ts';
import { acknowledge } from '../dialect/semi-sync.ts';
import type { Observed, ReplicationState } from '../observed.ts';
import type { Input } from '../options.ts';
import { originStatements } from '../replication/desired/accounts.ts';
import { type RoleContext, roleContextOf } from '../replication/desired/context.ts';
import { chooseSource } from './choice.ts';
import { isStandby, roleChangeWants } from './desired-cutover.ts';
import { primaryFollows } from './dialect.ts';
import type { SourceServer } from './observed.ts';
import { createLink, exclusively, isLeading, removeLink, startLink, unlogged } from './statements.ts';
import { linkProblem } from './verdict.ts';

/** Between two attempts to start replication from the source, ms. */
const retryMs = 5_000;

/** A change of server drops the relay log. With more lag than this, a server that sends is kept, s. */
const backlogSeconds = 5;

const serverToFollow = (servers: readonly SourceServer[], link: ReplicationState | undefined) => {
  const catchesUp = link?.io === 'running' && (link.lagSeconds ?? 0) > backlogSeconds;
  return (
    servers.find(({ host }) => catchesUp && host === link.host) ??
    chooseSource(servers, link?.host, link?.io === 'stopped' ? link.host : undefined)
  );
};

export const linkNote = declareNote('<service>.source', "A standby's replication from its source", {
  setUp: field.text('the host, port, TLS and login with which it was set up'),
  at: field.number('when it was last started, Unix ms'),
});

/** The receiver reads the file at each connection. */
const authorityWants = ({ input }: RoleContext, { outside }: Observed): readonly Want[] => {
  if (outside?.authorities === undefined || input.options.source?.authority !== undefined) return [];
  const because = 'the server verifies its source by it';
  return [
    directoryWant(tlsPaths.folder, 0o755, 'root', 'it holds the files for TLS'),
    { ...rootFile(tlsPaths.source, [outside.authorities], because), lasting: true },
  ];
};

const linkWants = (context: RoleContext, observed: Observed): readonly Want[] => {
  const { stage, input, facts, dialect, present } = context;
  const { source, socket } = input.options;
  const { standby, semiSync } = present.server;
  const credential = lastKnown(facts.secrets)?.value.credentials[sourceKey];
  if (source === undefined) return [];
  const link = standby?.link;
  const survey = observed.outside?.survey;
  const problem = linkProblem(input.options, observed);
  // A pass goes by the previous survey, so a change of server takes another pass.
  const due = facts.at.mono + (link === undefined ? 500 : retryMs);
  const soon = link?.io !== 'running' && (survey?.servers.length ?? 1) > 0 && { due };
  const waiting: readonly Want[] =
    problem === undefined
      ? []
      : [
          {
            ...waitFor('barrier', 'replication from the source runs', source.hosts, problem),
            idle: true,
            ...soon,
          },
        ];
  const fit = (survey?.servers ?? []).filter(
    (one) => one.dialect === dialect.name && source.hosts.includes(one.host),
  );
  const chosen = serverToFollow(fit, link);
  if (chosen === undefined || credential === undefined) return waiting;
  const linked = linkNote(input.service);
  const noted = linked.read(facts.state);
  const authority = authorityFileOf(source, tlsPaths.source);
  const setUp = JSON.stringify([chosen.host, chosen.offersTls, source.port, authority, loginTag(credential)]);
  const isSetUp = link?.host === chosen.host && noted.setUp === setUp;
  if (isSetUp && link.io !== 'stopped' && link.sql !== 'stopped') return waiting;
  // An applier that waits for a replica cannot be stopped, and the attempt would hold up the pass.
  if (!isSetUp && semiSync?.applierWaits) return waiting;
  if (link !== undefined && Math.abs(facts.at.wall - (noted.at ?? 0)) < retryMs) return waiting;
  const statements = [
    ...exclusively(`${isLeading(dialect.name)} AND ${isStandby(context)}`),
    ...(isSetUp || link === undefined ? [] : removeLink(dialect.name)),
    // A lossless source would count this server as one of its own replicas.
    ...(semiSync?.replica ? acknowledge(dialect.name, false) : []),
    ...(isSetUp ? [] : createLink(dialect.name, { ...source, ...chosen, authority }, credential)),
    startLink(dialect.name, credential),
  ];
  const because = `the primary of a standby replicates from ${chosen.host}`;
  return [
    sql(stage, 'link', socket, statements, because),
    note(stage, 'link', { notes: linked.write({ setUp, at: facts.at.wall }) }, because),
    ...waiting,
  ];
};

const accountWants = (context: RoleContext): readonly Want[] => {
  const { stage, input, facts, dialect, present } = context;
  const { server } = present;
  const bundle = lastKnown(facts.secrets)?.value;
  if (!server.standby?.ownAccounts || bundle === undefined || !hadPrimary(facts)) return [];
  // A replica that lags behind the cutover gets later changes by replication.
  const hasPrimary = facts.peers.some(
    (peer) => serverReport.anyAge(peer?.status, input.service).readOnly === false,
  );
  if (hasPrimary && !primaryFollows(input.service, facts)) return [];
  const due = [
    ...originStatements(server, originOf(lastKnown(facts.roles)?.value)),
    ...accountStatements(dialect, server, bundle, accountRules(context)),
  ];
  const statements = [...exclusively(isStandby(context)), ...unlogged(dialect.name, due)];
  const because = 'a standby writes no transactions, so each server sets up its accounts';
  return due.length === 0 ? [] : [sql(stage, 'accounts', input.options.socket, statements, because)];
};

const noOrchestrator: Want = {
  kind: 'unit',
  name: 'orchestrator.service',
  enabled: false,
  running: false,
  ifPresent: true,
  cold: '',
  hot: '',
  reads: [],
  reload: 'none',
  restart: 'free',
  restartBecause: '',
  because: 'the agents elect the primary while the option source is set',
};

export const sourceStages = (input: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => {
  const { service, options } = input;
  const stageOf = (part: string, wantsOf: (stage: string) => readonly Want[]): readonly DesiredStage[] => {
    const name = `${service}/${part}`;
    const wants = wantsOf(name);
    return wants.length === 0 ? [] : [sideStage({ service, name, timeoutMs: 300_000 }, wants)];
  };
  const suspends = options.source !== undefined && options.failover !== 'agents';
  const suspension = suspends ? stageOf('no-orchestrator', () => [noOrchestrator]) : [];
  const { standby, leads } = lastKnown(observed.server)?.value ?? {};
  const order = observed.outside?.order;
  const context = (standby ?? leads ?? order) ? roleContextOf(input, facts, observed) : 'no standby';
  if (typeof context === 'string') return suspension;
  const decision = decideRole(context.present.role);
  const changes = stageOf('standby-role', (stage) =>
    decision.kind === 'serve'
      ? roleChangeWants({ ...context, stage, epoch: decision.epoch }, observed.outside)
      : [],
  );
  const follows = decision.kind === 'serve' && standby !== undefined && changes.length === 0;
  return [
    ...suspension,
    // Writes stand still during a change, so a failed attempt is repeated in the next pass.
    ...changes.map((one) => ({ ...one, movesRoles: true as const, withoutBackoff: true as const })),
    ...stageOf('standby-accounts', (stage) => accountWants({ ...context, stage })),
    ...stageOf('source', (stage) =>
      follows ? [...authorityWants(context, observed), ...linkWants({ ...context, stage }, observed)] : [],
    ),
  ];
};
