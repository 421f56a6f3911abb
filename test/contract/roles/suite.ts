/** What every role store promises (the record rule in docs/internals/protocol.md). */

import { describe, expect, it } from 'vitest';
import { createIfOurs } from '../../../src/engine/apply/create-entry.ts';
import type { ClaimEntry } from '../../../src/model/roles.ts';
import { holderTerms } from '../../../src/protocol/lease/terms.ts';
import { encode } from '../../../src/protocol/record/entries.ts';
import type { RoleStore } from '../../../src/providers/role-store/port.ts';
import { type Harness, shared } from '../../support/contract/harness.ts';
import { abortDuring, expectFault, timed, within } from '../../support/contract/limits.ts';
import type { Trouble } from '../../support/fakes/trouble.ts';
import { races } from './races.ts';

export interface RolesHarness extends Harness {
  /** A host's store of the cluster's incarnation; each call is another host. `incarnation` names another world. */
  host(incarnation?: string): RoleStore;
}

export interface OutageHarness extends RolesHarness {
  creating(trouble: Trouble | 'answer-lost'): Promise<void>;
  reading(verb: 'get' | 'list', trouble: Trouble): Promise<void>;
  /** The actions that a refusal names. */
  readonly actions: { readonly create: string; readonly list: string };
}

export const claim = (instance: string, more: Partial<ClaimEntry> = {}): ClaimEntry => ({
  v: 1,
  epoch: 1,
  holder: { instance, server: `server-of-${instance}` },
  recoveryUid: null,
  recoveries: [],
  reason: 'first epoch',
  terms: holderTerms(),
  baseGtid: '',
  voters: 1,
  at: '2026-01-02T03:04:05.000Z',
  ...more,
});

const soon = () => within(10_000);

export const roleStoreSuite = (name: string, make: () => Promise<RolesHarness>): void => {
  describe(`RoleStore: ${name}`, () => {
    const world = shared(make);

    it('creates an entry that every host reads', async () => {
      expect(await world.h.host().create('writer/1', '{"v":1}', soon())).toBe('created');
      expect(await world.h.host().get('writer/1', soon())).toBe('{"v":1}');
    });

    it('never overwrites: a second create answers exists, whatever it would write', async () => {
      await world.h.host().create('writer/1', 'mine', soon());
      expect(await world.h.host().create('writer/1', 'theirs', soon())).toBe('exists');
      expect(await world.h.host().create('writer/1', 'mine', soon())).toBe('exists');
      expect(await world.h.host().get('writer/1', soon())).toBe('mine');
    });

    it('lets exactly one of 20 racing creates win, and shows the winner’s value', async () => {
      const racers = Array.from({ length: 20 }, (_, n) => ({ n, store: world.h.host() }));
      const results = await Promise.all(
        racers.map(({ n, store }) => store.create('writer/2', `host ${n}`, within(30_000))),
      );
      expect(results.filter((r) => r === 'created')).toHaveLength(1);
      expect(results.filter((r) => r === 'exists')).toHaveLength(19);
      expect(await world.h.host().get('writer/2', soon())).toBe(`host ${results.indexOf('created')}`);
    });

    races(() => world.h.host());

    it('answers undefined for what is not there, and the entry as soon as it is created', async () => {
      expect(await world.h.host().get('opened/7', soon())).toBeUndefined();
      const reader = world.h.host();
      for (const epoch of [1, 2, 3]) {
        await world.h.host().create(`writer/${epoch}`, `epoch ${epoch}`, soon());
        expect(await reader.get(`writer/${epoch}`, soon())).toBe(`epoch ${epoch}`);
        expect(await reader.get(`writer/${epoch + 1}`, soon())).toBeUndefined();
      }
    });

    it('lists nothing in an empty world', async () => {
      expect(await world.h.host().list(soon())).toEqual([]);
    });

    it('lists every entry of many pages, sorted by key', async () => {
      const store = world.h.host();
      const keys = Array.from({ length: 23 }, (_, n) => `server-id/${n + 1}`);
      for (const key of ['writer/1', ...keys]) await store.create(key, `value of ${key}`, soon());
      const entries = await store.list(soon());
      const sorted = [...keys, 'writer/1'].sort();
      expect(entries).toEqual(sorted.map((key) => ({ key, value: `value of ${key}` })));
    });

    it('keeps a value as it is: quotes, lines, other scripts', async () => {
      const value = '{"reason":"„Übergabe“\\n 交代","gtid":"0-1-5,\n1-1-7"}';
      await world.h.host().create('writer/1', value, soon());
      expect(await world.h.host().get('writer/1', soon())).toBe(value);
    });

    it('shows nothing of another incarnation of the same name', async () => {
      await world.h.host('second').create('writer/9', 'of the second', soon());
      await world.h.host('second-too').create('writer/9', 'of yet another', soon());
      expect(await world.h.host().list(soon())).toEqual([]);
      expect(await world.h.host('second').list(soon())).toEqual([
        { key: 'writer/9', value: 'of the second' },
      ]);
    });

    it.each(['../writer/1', '/writer/1', 'writer//1', 'writer/..', '', 'a b'])(
      'takes no key that could leave the prefix: %j',
      async (key) => {
        await expectFault(world.h.host().create(key, 'x', soon()), 'invalid');
        await expectFault(world.h.host().get(key, soon()), 'invalid');
      },
    );

    it('knows its own claim again, though it was repeated later', async () => {
      const first = encode.writer(claim('i-1', { baseGtid: '0-1-5' }));
      const again = encode.writer(claim('i-1', { baseGtid: '0-1-9', at: '2026-01-02T04:00:00.000Z' }));
      const store = world.h.host();
      expect(await createIfOurs(store, first.key, first.value, soon())).toEqual({
        ours: true,
        how: 'created',
      });
      expect(await createIfOurs(store, again.key, again.value, soon())).toEqual({ ours: true, how: 'found' });
    });

    it('does not take another’s claim for its own, nor its own of another recovery', async () => {
      const first = encode.writer(claim('i-1', { recoveryUid: 'r1' }));
      await world.h.host().create(first.key, first.value, soon());
      for (const other of [claim('i-2', { recoveryUid: 'r1' }), claim('i-1', { recoveryUid: 'r2' })]) {
        const { key, value } = encode.writer(other);
        const result = await createIfOurs(world.h.host(), key, value, soon());
        expect(result).toEqual({ ours: false, stored: first.value });
      }
    });

    it('does not begin for a caller that has stopped', async () => {
      const stopped = within(5_000, AbortSignal.abort(new Error('the agent stops')));
      await expect(world.h.host().create('writer/1', 'x', stopped)).rejects.toThrow('the agent stops');
      await expect(world.h.host().list(stopped)).rejects.toThrow('the agent stops');
      expect(await world.h.host().list(soon())).toEqual([]);
    });
  });
};

export const roleOutageSuite = (name: string, make: () => Promise<OutageHarness>): void => {
  describe(`RoleStore in trouble: ${name}`, () => {
    const world = shared(make);
    const create = (deadlineMs = 10_000) => world.h.host().create('writer/1', 'mine', within(deadlineMs));

    it('says throttled when it was refused for that, and nothing was created', async () => {
      await world.h.creating('throttled');
      await expectFault(create(), 'throttled');
      expect(await world.h.host().list(soon())).toEqual([]);
    });

    it('names the action that the policy must allow', async () => {
      await world.h.creating('denied');
      await world.h.reading('list', 'denied');
      expect((await expectFault(create(), 'denied')).remedy).toContain(`allow ${world.h.actions.create}`);
      const listing = await expectFault(world.h.host().list(soon()), 'denied');
      expect(listing.remedy).toContain(`allow ${world.h.actions.list}`);
    });

    it.each(['unavailable', 'dropped', 'silent'] as const)(
      'doubts a create whose answer is %s: it may have happened',
      async (trouble) => {
        await world.h.creating(trouble);
        const { ms } = await timed(() => expectFault(create(trouble === 'silent' ? 1_000 : 10_000), 'doubt'));
        expect(ms).toBeLessThan(8_000);
      },
    );

    it('settles a lost answer by reading: the claim is ours', async () => {
      await world.h.creating('answer-lost');
      const { key, value } = encode.writer(claim('i-1'));
      expect(await createIfOurs(world.h.host(), key, value, soon())).toEqual({ ours: true, how: 'found' });
    });

    it('keeps the doubt while the store cannot be read either', async () => {
      await world.h.creating('answer-lost');
      await world.h.reading('get', 'unavailable');
      const { key, value } = encode.writer(claim('i-2'));
      // A retry may hear "exists"; then it is the reading that fails. Neither is an ownership.
      const error = await createIfOurs(world.h.host(), key, value, soon()).catch((e: unknown) => e);
      expect(error).toMatchObject({ name: 'ProviderError' });
    });

    it.each([
      ['throttled', 'throttled'],
      ['unavailable', 'unreachable'],
      ['dropped', 'unreachable'],
    ] as const)('lists nothing when the store is %s: it is an error', async (trouble, fault) => {
      await world.h.creating('throttled');
      await world.h.reading('list', trouble);
      await world.h.reading('get', trouble);
      await expectFault(world.h.host().list(soon()), fault);
      await expectFault(world.h.host().get('writer/1', soon()), fault);
      await expectFault(create(), 'throttled');
    });

    it('times out when the store does not answer, and aborts at once', async () => {
      await world.h.reading('list', 'silent');
      const { ms } = await timed(() => expectFault(world.h.host().list(within(500)), 'timeout'));
      expect(ms).toBeLessThan(2_000);
      const { rejection, ms: abortMs } = await abortDuring((ctx) => world.h.host().list(ctx));
      expect(rejection).toEqual(new Error('the agent stops'));
      expect(abortMs).toBeLessThan(200);
    });
  });
};
