/** What a decision does to a server's commits: as src/services/mysql/replication/desired/{leaving,waiting,primary}.ts. */

import { highestClaim } from '../../../../../src/protocol/record/epochs.ts';
import { decideAcknowledgement } from '../../../../../src/protocol/succession/acknowledge.ts';
import type { RoleDecision } from '../../../../../src/protocol/terms/types.ts';
import { addressOf } from '../../../builders/mysql.ts';
import { carryOut } from '../act.ts';
import { closedFor } from '../look.ts';
import { disconnect, type Member, repoint, startApplier, stopReceiver } from './database.ts';
import { followPrimary, repairFromWitness, wasCutOff } from './follow.ts';
import { keepSet } from './in-sync.ts';
import { holdFileOf, type Pass, statusIn } from './look.ts';
import { release } from './traffic.ts';
import type { CommitWorld } from './world.ts';

type Of<K extends RoleDecision['kind']> = Extract<RoleDecision, { kind: K }>;

const stopWaiting = (member: Member): void => {
  disconnect(member);
  member.db.waits = undefined;
};

/** Orchestrator makes it writable again if a takeover fails. */
const keepsWaiting = ({ record }: Pass, { epoch }: Of<'disconnect'>): boolean => {
  const top = record && highestClaim(record);
  return top?.lossless !== undefined && top.epoch === epoch;
};

const waitAsPrimary = (world: CommitWorld, member: Member, { record }: Pass): void => {
  const lossless = record && highestClaim(record)?.lossless;
  const semiSync = world.option === 'semi-sync' ? { acks: 1, forever: false } : undefined;
  member.db.waits = lossless === undefined ? semiSync : { ...lossless, forever: true };
  member.db.notes.fenced = undefined;
  release(world, member);
};

const drain = (member: Member, pass: Pass, { step, epoch }: Of<'drain'>): void => {
  const { notes } = member.db;
  const before = notes.drain?.epoch === epoch ? notes.drain : undefined;
  const resumes = before?.resumes === true || step === 'stop' || wasCutOff(pass);
  const { received, witness } = pass.input.durability?.report ?? {};
  const saved = { gtids: received?.gtids ?? '', ...(witness === undefined ? {} : { witness }) };
  notes.drain = { ...before, epoch, resumes, ...(step === 'note' ? saved : {}) };
  if (step === 'stop') stopReceiver(member);
};

const applyReceived = (member: Member): void => {
  stopReceiver(member);
  startApplier(member);
};

const fetch = (world: CommitWorld, member: Member, { input, db }: Pass, { from }: Of<'fetch'>): void => {
  const isThere = input.local.source === from.address && input.local.receives === true;
  if (isThere && !db.applies) applyReceived(member);
  else if (!isThere && db.waits !== undefined) stopWaiting(member);
  else if (!isThere) repoint(member, world.members.find(({ id }) => addressOf(id) === from.address)?.index);
};

const byDecision = (world: CommitWorld, member: Member, pass: Pass, decision: RoleDecision): void => {
  const { db } = member;
  const asBefore = (): void => carryOut(world, member, decision, pass.input.at.mono);
  switch (decision.kind) {
    case 'disconnect':
      if (keepsWaiting(pass, decision)) disconnect(member);
      else stopWaiting(member);
      db.notes.fenced = { fenced: decision.epoch };
      break;
    case 'resign':
      // read_only is not granted while a commit waits.
      if (db.waiting.length === 0) asBefore();
      break;
    case 'drain':
      drain(member, pass, decision);
      break;
    case 'apply':
      applyReceived(member);
      break;
    case 'fetch':
      db.notes.unattached = false;
      fetch(world, member, pass, decision);
      break;
    case 'require-acks':
      db.waits = { acks: decision.acks, forever: true };
      break;
    case 'open':
      repoint(member, undefined);
      waitAsPrimary(world, member, pass);
      asBefore();
      break;
    case 'serve':
      if (!decision.noted) db.notes.unattached = true;
      waitAsPrimary(world, member, pass);
      if (member.server.open && db.epoch !== decision.epoch) world.opened(member, decision.epoch);
      asBefore();
      break;
    case 'follow':
      if (pass.db.waits === undefined) followPrimary({ ...pass, world, member, decision });
      else stopWaiting(member);
      break;
    default:
      asBefore();
  }
};

/** An agent publishes, acknowledges and keeps the hook's file also while its server is down. */
export const act = (world: CommitWorld, member: Member, pass: Pass): void => {
  const { input } = pass;
  const { agent, server, disk, db } = member;
  agent.published = statusIn(member, pass);
  db.hold = holdFileOf(member, pass);
  keepSet(world, member, pass);
  if (pass.up && server.up && input.local.start === `s${server.start}`) {
    const { fenced, fencedWith } = input.durability?.report ?? {};
    if (fenced !== undefined && fencedWith !== undefined) db.notes.fenced = { fenced, fencedWith };
    if (input.local.source !== undefined) db.notes.unattached = false;
    repairFromWitness(member, pass);
    const decision = world.rules.decide(input);
    world.onDecision?.(member, decision);
    byDecision(world, member, pass, decision);
  }
  const acknowledgement = decideAcknowledgement(input);
  if (acknowledgement !== undefined) carryOut(world, member, acknowledgement, input.at.mono);
  disk.closed = closedFor(member, agent.record?.value);
  world.observe();
};
