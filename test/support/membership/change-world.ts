/** Instances by address, raft, the record and one agent that changes the voters, over any history of launches and losses. */
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { mergeReading } from '../../../src/cluster/members/reading.ts';
import type { Member, MemberList } from '../../../src/model/membership.ts';
import { known, lastKnown, type Reading, unknown } from '../../../src/model/reading.ts';
import type { Voter, VotersEntry } from '../../../src/model/roles.ts';
import { quorumOf } from '../../../src/protocol/record/digest.ts';
import { planMembershipChange } from '../../../src/protocol/record/voters/change.ts';
import type { MembershipChange } from '../../../src/protocol/record/voters/change-view.ts';
import { instant, list, member, voters } from './build.ts';

const settleMs = 10_000;

type Step = Extract<MembershipChange, { kind: 'add' | 'remove' }>;

type Event =
  | { readonly kind: 'launch'; readonly slot: number }
  | { readonly kind: 'terminate' | 'leave' | 'hang' | 'wake'; readonly pick: number }
  | { readonly kind: 'read'; readonly fault: 'none' | 'fails' | 'empty' | 'partial'; readonly pick: number }
  | { readonly kind: 'change'; readonly crash: 'no' | 'before' | 'between' };

const pick = fc.nat({ max: 20 });
export const event: fc.Arbitrary<Event> = fc.oneof(
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('launch' as const), slot: fc.nat({ max: 8 }) }) },
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constantFrom('terminate' as const, 'leave' as const, 'hang' as const, 'wake' as const),
      pick,
    }),
  },
  {
    weight: 6,
    arbitrary: fc.record({
      kind: fc.constant('read' as const),
      fault: fc.constantFrom(
        'none' as const,
        'none' as const,
        'none' as const,
        'fails' as const,
        'empty' as const,
        'partial' as const,
      ),
      pick,
    }),
  },
  {
    weight: 8,
    arbitrary: fc.record({
      kind: fc.constant('change' as const),
      crash: fc.constantFrom('no' as const, 'no' as const, 'before' as const, 'between' as const),
    }),
  },
);

interface Instance {
  readonly id: string;
  readonly address: string;
  answers: boolean;
  /** The group takes it away once it has no vote any more. */
  leaves?: true;
}

/** Instances by address slots (so that addresses come back), raft's peers, the record, and one agent's readings. */
export class World {
  mono = 1_000;
  made = 0;
  changes = 0;
  instances: Instance[] = [];
  peers: string[];
  record: VotersEntry;
  reading: Reading<MemberList> = unknown('not read yet');
  readonly expected: number;

  constructor(expected: number) {
    this.expected = expected;
    const numbers = Array.from({ length: expected }, (_, i) => i + 1);
    for (const n of numbers) this.launch(n);
    this.record = {
      ...voters(numbers),
      members: this.instances.map((i) => ({ instance: i.id, address: i.address })),
    };
    this.peers = this.instances.map((i) => i.address);
    this.read('none', 0);
  }

  launch(slot: number): void {
    const address = `10.0.0.${slot}`;
    if (slot === 0 || this.instances.some((i) => i.address === address)) return;
    this.made++;
    this.instances.push({ id: `i-${String(this.made).padStart(3, '0')}`, address, answers: true });
  }

  read(fault: 'none' | 'fails' | 'empty' | 'partial', which: number): void {
    this.mono += 6_000;
    const all = this.instances.map(
      (i): Member => ({
        ...member(1, i.leaves ? { lifecycle: 'leaving', held: true } : {}),
        id: i.id,
        address: i.address,
      }),
    );
    // A provider that forgets a page is wrong, and must still not be believed at once.
    const partial = all.filter((_, n) => n !== which % Math.max(1, all.length));
    const shown = fault === 'partial' ? partial : fault === 'empty' ? [] : all;
    const raw: Reading<MemberList> =
      fault === 'fails' ? unknown('503') : known(list(shown, this.expected), instant(this.mono));
    this.reading = mergeReading(lastKnown(this.reading), raw, settleMs);
    if (fault !== 'partial') return;
    // Somebody plans on it; a complete reading soon after corrects it, so it is never wrong for a settle time.
    this.change('no');
    this.read('none', 0);
  }

  alive(voter: Voter): boolean {
    return this.instances.some((i) => i.id === voter.instance && i.address === voter.address && i.answers);
  }

  /** Raft commits only with a majority of its peers answering at their addresses. */
  hasQuorum(): boolean {
    const up = this.peers.filter((p) => this.instances.some((i) => i.address === p && i.answers));
    return up.length >= quorumOf(this.peers.length);
  }

  living(): readonly Voter[] {
    return this.instances.filter((i) => i.answers).map((i) => ({ instance: i.id, address: i.address }));
  }

  leaves(voter: Voter): boolean {
    return this.instances.some((i) => i.id === voter.instance && i.leaves === true);
  }

  /** Each completes its own hook, when it sees that it has no vote. */
  letGo(): void {
    const votes = (i: Instance) => this.record.members.some(({ instance }) => instance === i.id);
    this.instances = this.instances.filter((i) => i.leaves !== true || !i.answers || votes(i));
  }

  plan(): MembershipChange {
    return planMembershipChange({
      voters: this.record,
      members: this.reading,
      peers: known(this.peers, instant(this.mono)),
      answering: this.living(),
      settled: this.living().filter((v) => !this.leaves(v)),
      whole: this.living().map(({ address }) => address),
      leads: this.hasQuorum(),
      expected: this.expected,
    });
  }

  /** One change is up to two steps, in raft and in the record; a crash leaves the second to the next agent. */
  change(crash: 'no' | 'before' | 'between'): MembershipChange {
    const change = this.plan();
    if ((change.kind !== 'add' && change.kind !== 'remove') || crash === 'before') return change;
    this.judge(change);
    this.changes++;
    this.carryOut(change);
    if (crash === 'between') return change;
    const rest = this.plan();
    if ((rest.kind === 'add' || rest.kind === 'remove') && rest.voter.instance === change.voter.instance) {
      this.judge(rest);
      this.carryOut(rest);
    }
    return change;
  }

  carryOut({ kind, where, voter }: Step): void {
    if (where === 'raft') {
      const rest = this.peers.filter((p) => p !== voter.address);
      this.peers = kind === 'add' ? [...rest, voter.address] : rest;
      return;
    }
    const others = this.record.members.filter((v) => v.instance !== voter.instance);
    const members = kind === 'add' ? [...others, voter] : others;
    this.record = { ...this.record, number: this.record.number + 1, members };
    this.judgeRecord();
  }

  /** What must hold of every change at the moment it is made, seen from outside with full knowledge. */
  judge({ kind, where, voter }: Step): void {
    expect(this.hasQuorum()).toBe(true);
    const living = this.record.members.filter((v) => this.alive(v));
    expect(living.length).toBeGreaterThanOrEqual(quorumOf(this.record.members.length));
    if (kind === 'remove')
      expect(this.instances.filter((i) => !i.leaves).map((i) => i.id)).not.toContain(voter.instance);
    // A released host is not needed: a quorum of the expected size lives without it.
    if (kind === 'remove' && where === 'raft' && this.leaves(voter))
      expect(living.filter((v) => v.instance !== voter.instance).length).toBeGreaterThanOrEqual(
        quorumOf(this.expected),
      );
    if (kind === 'remove' && where === 'raft' && this.record.members.length <= quorumOf(this.expected)) {
      const isListed = ({ id }: Instance) => this.record.members.some(({ instance }) => instance === id);
      expect(this.instances.some((i) => i.answers && !isListed(i))).toBe(true);
    }
    if (kind === 'add') expect(this.alive(voter)).toBe(true);
    // Who is just being added is not counted on.
    const others = living.filter((v) => v.instance !== voter.instance).length;
    if (kind === 'add' && where === 'record')
      expect(others).toBeGreaterThanOrEqual(quorumOf(this.record.members.length + 1));
    if (kind === 'add' && where === 'raft')
      expect(others).toBeGreaterThanOrEqual(quorumOf(this.peers.length + 1));
    // Raft and the record never differ by more than the one change.
    expect(this.differing().filter((address) => address !== voter.address)).toEqual([]);
  }

  differing(): readonly string[] {
    const listed = this.record.members.map((v) => v.address);
    return [
      ...listed.filter((a) => !this.peers.includes(a)),
      ...this.peers.filter((a) => !listed.includes(a)),
    ];
  }

  judgeRecord(): void {
    const { members } = this.record;
    expect(members.length).toBeGreaterThanOrEqual(2);
    expect(members.length).toBeLessThanOrEqual(this.expected);
    expect(new Set(members.map((v) => v.address)).size).toBe(members.length);
    expect(new Set(members.map((v) => v.instance)).size).toBe(members.length);
    expect(this.differing().length).toBeLessThanOrEqual(1);
    expect(members.filter((v) => this.alive(v)).length).toBeGreaterThanOrEqual(quorumOf(members.length));
  }

  apply(event: Event): void {
    if (event.kind === 'launch') this.launch(event.slot);
    if (event.kind === 'read') this.read(event.fault, event.pick);
    if (event.kind === 'read') this.letGo();
    if (event.kind === 'change') this.change(event.crash);
    if (!('pick' in event) || event.kind === 'read') return;
    const chosen = this.instances[event.pick % Math.max(1, this.instances.length)];
    if (chosen === undefined) return;
    if (event.kind === 'terminate') this.instances = this.instances.filter((i) => i !== chosen);
    else if (event.kind === 'leave') chosen.leaves = true;
    else chosen.answers = event.kind === 'wake';
  }

  /** Nothing more happens: all that is there answers, and readings are complete. */
  settle(): readonly MembershipChange[] {
    for (const i of this.instances) i.answers = true;
    const staying = () => this.instances.filter((i) => !i.leaves).length;
    for (let slot = 1; staying() < this.expected; slot++) this.launch(slot);
    const done: MembershipChange[] = [];
    for (let round = 0; round < 40; round++) {
      this.read('none', 0);
      done.push(this.change('no'));
      this.letGo();
    }
    return done;
  }
}
