/** Carries out the steps of the real driver of PostgreSQL. A step that the model does not know fails the test. */
import { basename } from 'node:path';
import type { Step, StepOf } from '../../../../../src/model/step.ts';
import { decideRole } from '../../../../../src/protocol/role/decide.ts';
import { decideAcknowledgement } from '../../../../../src/protocol/succession/acknowledge.ts';
import type { RoleInput } from '../../../../../src/protocol/terms/types.ts';
import { activationIn, lostStateNote } from '../../../../../src/services/common/replication/notes.ts';
import { roleWants } from '../../../../../src/services/postgresql/cluster/desired.ts';
import { donorsOf } from '../../../../../src/services/postgresql/cluster/desired-fill.ts';
import { memberPlacesOf } from '../../../../../src/services/postgresql/cluster/places.ts';
import { presentOf, publishMember } from '../../../../../src/services/postgresql/cluster/present.ts';
import type { Pass } from '../../../../../src/services/postgresql/cluster/steps.ts';
import { carryOut, create } from '../act.ts';
import { withBallot } from '../election.ts';
import { closedFor, statusOf } from '../look.ts';
import { service } from './look.ts';
import { append, copy, type Node, reload, shutDown } from './server.ts';
import type { PostgresqlWorld } from './world.ts';

export const wantsOf = (pass: Pass) => roleWants(pass, presentOf(pass.input, pass.facts, pass.observed));

export const publish = (node: Node, seen: RoleInput, { input, facts, observed }: Pass): void => {
  const { election, switchover } = facts;
  const status = { ...statusOf(node, seen), services: { [service]: publishMember(input, observed, facts) } };
  node.agent.published = withBallot(status, {
    ...seen,
    ...(election && { election }),
    ...(switchover && { switchover }),
  });
};

/** Without `text` it removes the file. */
const write = ({ pg }: Node, { input }: Pass, path: string, text?: string): void => {
  const places = memberPlacesOf(input);
  const timeline = Number.parseInt(basename(path), 16);
  if (path === places.role) pg.roleText = text ?? '';
  else if (path === places.unpromoted) pg.isUnpromoted = text !== undefined;
  else if (path === places.order) pg.order = JSON.parse(text ?? '');
  else if (!path.endsWith('.history')) throw new Error(`the model has no file ${path}`);
  else if (text === undefined) pg.histories.delete(timeline);
  else pg.histories.set(timeline, text);
};

const note = (world: PostgresqlWorld, node: Node, { notes }: StepOf<'state.note'>): void => {
  node.pg.notes = { ...node.pg.notes, ...notes };
  const opening = activationIn({ notes: notes ?? {} }, service);
  if (opening === undefined) return;
  node.disk.note = opening;
  if (node.server.open && node.db.epoch !== opening.epoch) world.opened(node, opening.epoch);
};

const query = (world: PostgresqlWorld, node: Node, { statements }: StepOf<'sql.run'>): void => {
  const text = statements.join();
  if (text.includes('pg_reload_conf')) reload(world, node);
  else if (text !== 'CHECKPOINT') throw new Error(`the model does not know ${text}`);
  else if (node.server.open) append(node);
};

const promote = (
  world: PostgresqlWorld,
  node: Node,
  { facts }: Pass,
  { notAfter, because }: StepOf<'server.activate'>,
): void => {
  const { server, disk } = node;
  if (server.open) append(node);
  else
    carryOut(world, node, { kind: 'open', epoch: disk.note?.epoch ?? 0, notAfter, because }, facts.at.mono);
};

const run = (world: PostgresqlWorld, node: Node, pass: Pass, step: Step): void => {
  const { server, pg } = node;
  switch (step.kind) {
    case 'store.create':
      create(world, node, step);
      break;
    case 'state.note':
      note(world, node, step);
      break;
    case 'file.write':
      write(node, pass, step.path, step.content.join(''));
      break;
    case 'file.remove':
      write(node, pass, step.path);
      break;
    case 'sql.run':
      query(world, node, step);
      break;
    case 'server.activate':
      promote(world, node, pass, step);
      break;
    case 'server.close':
      if (!pg.isUnpromoted && step.start === `s${server.start}`) shutDown(world, node);
      break;
    case 'sessions.close':
      break;
    case 'unit.stop':
      shutDown(world, node);
      break;
    default:
      throw new Error(`the model does not know ${step.id}`);
  }
};

/** As the script in src/services/postgresql/cluster/desired-fill.ts. */
const fill = (world: PostgresqlWorld, node: Node, { input, facts }: Pass): void => {
  const { pg } = node;
  const donors = donorsOf(input, facts);
  const from = donors.at(pg.order?.fill?.method === 'rewind' ? -1 : world.chance.number(donors.length));
  const donor = world.nodes.find(({ id }) => id === from?.instance);
  if (donor === undefined) return;
  shutDown(world, node);
  if (!world.reaches(node, donor)) return;
  copy(node, donor);
  Object.assign(pg, { member: pg.order, order: undefined, roleText: '' });
};

/** The server may have restarted since the pass looked at it. Its steps run all the same, as they would on a host. */
export const act = (world: PostgresqlWorld, node: Node, seen: RoleInput, pass: Pass): void => {
  publish(node, seen, pass);
  if (node.pg.order !== undefined) fill(world, node, pass);
  const present = presentOf(pass.input, pass.facts, pass.observed);
  if (typeof present !== 'string') world.onDecision?.(node, decideRole(present.role));
  for (const stage of Object.values(roleWants(pass, present))) {
    world.onWants?.(node, stage);
    for (const want of stage) {
      if (want.kind !== 'do' || ('statements' in want.step && !node.server.up)) break;
      run(world, node, pass, want.step);
    }
  }
  const acknowledgement = decideAcknowledgement(seen);
  if (acknowledgement !== undefined) {
    carryOut(world, node, acknowledgement, seen.at.mono);
    const lost = lostStateNote(service).write({
      epoch: acknowledgement.epoch,
      incarnation: seen.incarnation,
    });
    if (seen.hasNoState) node.pg.notes = { ...node.pg.notes, ...lost };
  }
  node.disk.closed = closedFor(node, node.agent.record?.value);
  world.observe();
};
