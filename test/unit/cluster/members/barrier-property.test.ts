/** The barrier over random beginnings: hosts that appear, disappear, see part of the others, and race to claim. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { mergeReading } from '../../../../src/cluster/members/reading.ts';
import { newStability, stabilityOf, trackStability } from '../../../../src/cluster/members/stability.ts';
import type { Member, MemberList } from '../../../../src/model/membership.ts';
import { type Known, known, lastKnown, type Reading, unknown } from '../../../../src/model/reading.ts';
import type { VotersEntry } from '../../../../src/model/roles.ts';
import { countedMembers, digest, quorumOf } from '../../../../src/protocol/record/digest.ts';
import { decideVoters } from '../../../../src/protocol/record/voters/voters.ts';
import {
  config,
  identity,
  instant,
  list,
  member,
  record,
  silent,
  status,
} from '../../../support/membership/build.ts';

const settleMs = 10_000;

type Event =
  | { readonly kind: 'launch' | 'terminate' | 'address' | 'boot' | 'hang' | 'all-look'; readonly who: number }
  | { readonly kind: 'look'; readonly who: number; readonly fault: 'none' | 'fails' | 'empty' }
  | { readonly kind: 'decide'; readonly who: number; readonly cut: readonly number[] };

const who = fc.oneof(
  { weight: 9, arbitrary: fc.integer({ min: 1, max: 3 }) },
  { weight: 2, arbitrary: fc.integer({ min: 4, max: 7 }) },
);
const event: fc.Arbitrary<Event> = fc.oneof(
  { weight: 8, arbitrary: fc.record({ kind: fc.constantFrom('launch', 'address', 'boot'), who }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constantFrom('terminate', 'hang'), who }) },
  { weight: 8, arbitrary: fc.record({ kind: fc.constant('all-look'), who }) },
  {
    weight: 6,
    arbitrary: fc.record({
      kind: fc.constant('look'),
      who,
      fault: fc.oneof(
        { weight: 6, arbitrary: fc.constant('none') },
        { weight: 1, arbitrary: fc.constantFrom('fails', 'empty') },
      ),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({ kind: fc.constant('decide'), who, cut: fc.uniqueArray(who, { maxLength: 3 }) }),
  },
) as fc.Arbitrary<Event>;

interface Host {
  readonly reading: Reading<MemberList>;
  readonly lastGood?: Known<MemberList>;
  readonly track: typeof newStability;
}

const blank: Host = { reading: unknown('not read yet'), track: newStability };

/** The group, its hosts and the store, driven by events; each claim is judged where it is made. */
class World {
  mono = 1_000;
  members = new Map<number, Member>();
  booted = new Set<number>();
  hosts = new Map<number, Host>();
  store: VotersEntry | undefined;
  claims = 0;
  readonly #desired: number;

  constructor(desired: number) {
    this.#desired = desired;
  }

  apply(event: Event): void {
    this.mono += 3_000;
    const host = event.who;
    if (event.kind === 'launch' && !this.members.has(host)) {
      const { address: _later, ...pending } = member(host, { lifecycle: 'joining' });
      this.members.set(host, pending);
    }
    if (event.kind === 'address' && this.members.has(host)) this.members.set(host, member(host));
    if (event.kind === 'boot' && this.members.get(host)?.address !== undefined) this.booted.add(host);
    if (event.kind === 'hang') this.booted.delete(host);
    if (event.kind === 'terminate') {
      this.members.delete(host);
      this.booted.delete(host);
      this.hosts.delete(host);
    }
    if (event.kind === 'all-look') for (const n of this.booted) this.#look(n, 'none');
    if (event.kind === 'look') this.#look(host, event.fault);
    if (event.kind === 'decide' && this.booted.has(host)) this.#decide(host, event.cut);
  }

  #look(host: number, fault: 'none' | 'fails' | 'empty'): void {
    if (!this.booted.has(host)) return;
    const before = this.hosts.get(host) ?? blank;
    const at = instant(this.mono);
    const all = list(fault === 'empty' ? [] : [...this.members.values()], this.#desired);
    const raw: Reading<MemberList> = fault === 'fails' ? unknown('503') : known(all, at);
    const reading = mergeReading(before.lastGood, raw, settleMs);
    const lastGood = lastKnown(reading);
    const track = trackStability(before.track, reading, at);
    this.hosts.set(host, { reading, track, ...(lastGood !== undefined && { lastGood }) });
  }

  #decide(self: number, cut: readonly number[]): void {
    const host = this.hosts.get(self) ?? blank;
    const others = [...this.members.keys()].filter((n) => n !== self);
    const peers = others.map((n) => {
      const seen = this.hosts.get(n)?.lastGood?.value;
      const reachable = this.booted.has(n) && !cut.includes(n);
      if (!reachable) return silent(n);
      const own = status(n, seen ?? list([]));
      return {
        instance: own.instance,
        address: own.address,
        status: { ...own, digest: seen === undefined ? '' : own.digest },
      };
    });
    const facts = {
      at: instant(this.mono),
      identity: known(identity(self), instant(0)),
      members: host.reading,
      stability: stabilityOf(host.track),
      peers,
      roles: known(record(...(this.store === undefined ? [] : [this.store])), instant(this.mono)),
    };
    const decision = decideVoters(facts, config({ settleMs }));
    if (decision.kind === 'agreed') expect(decision.entry).toEqual(this.store);
    if (decision.kind === 'claim') this.#claim(self, decision.value, cut);
  }

  #claim(self: number, value: string, cut: readonly number[]): void {
    this.claims++;
    const entry = JSON.parse(value) as VotersEntry;
    const seen = this.hosts.get(self)?.lastGood?.value ?? list([]);
    expect(entry.members).toHaveLength(this.#desired);
    expect(entry.members.map((v) => v.instance)).toEqual(countedMembers(seen).map((m) => m.id));
    expect(entry.members.map((v) => v.instance)).toContain(`i-${self}`);
    const alike = entry.members.filter((v) => {
      const number = Number(v.instance.slice(2));
      const own = this.hosts.get(number)?.lastGood?.value;
      const reached = number === self || (this.booted.has(number) && !cut.includes(number));
      return reached && own !== undefined && digest(own) === digest(seen);
    });
    expect(alike.length).toBeGreaterThanOrEqual(quorumOf(this.#desired));
    // The store is create-only: who comes second finds the first one's list.
    this.store ??= entry;
  }

  /** Nothing more happens: everyone is launched, booted, and looks and decides again and again. */
  settle(): void {
    for (let n = 1; n <= this.#desired; n++) {
      this.members.set(n, member(n));
      this.booted.add(n);
    }
    for (const extra of [...this.members.keys()].filter((n) => n > this.#desired)) {
      this.apply({ kind: 'terminate', who: extra });
    }
    for (let round = 0; round < 10; round++) {
      for (let n = 1; n <= this.#desired; n++) this.apply({ kind: 'look', who: n, fault: 'none' });
      for (let n = 1; n <= this.#desired; n++) this.apply({ kind: 'decide', who: n, cut: [] });
    }
  }
}

describe('the bootstrap barrier over random beginnings', () => {
  it('claims only complete lists that a majority of reachable agents sees, and holds on to the first', async () => {
    await fc.assert(
      fc.property(
        fc.constantFrom(3, 5, 7),
        fc.array(event, { minLength: 30, maxLength: 160 }),
        (desired, events) => {
          const world = new World(desired);
          let first: VotersEntry | undefined;
          for (const e of events) {
            world.apply(e);
            first ??= world.store;
            expect(world.store).toEqual(first);
          }
        },
      ),
      { numRuns: 300 },
    );
  });

  it('claims something once faults stop, unless a list exists', async () => {
    await fc.assert(
      fc.property(fc.constantFrom(3, 5, 7), fc.array(event, { maxLength: 80 }), (desired, events) => {
        const world = new World(desired);
        for (const e of events) world.apply(e);
        world.settle();
        expect(world.store?.members).toHaveLength(desired);
      }),
      { numRuns: 150 },
    );
  });

  it('is exercised: random starts do lead to claims before they settle', async () => {
    const claims = (
      await fc.sample(fc.array(event, { minLength: 120, maxLength: 160 }), { numRuns: 200, seed: 7 })
    ).map((events) => {
      const world = new World(3);
      for (const e of events) world.apply(e);
      return world.claims;
    });
    expect(claims.filter((n) => n > 0).length).toBeGreaterThan(5);
  });
});
