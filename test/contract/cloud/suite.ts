/** What every cloud promises: a complete list, or an error. */
import { describe, expect, it } from 'vitest';
import type { Lifecycle, MemberList } from '../../../src/model/membership.ts';
import type { Cloud } from '../../../src/providers/cloud/port.ts';
import { type Harness, shared } from '../../support/contract/harness.ts';
import { abortDuring, expectFault, timed, within } from '../../support/contract/limits.ts';
import type { Trouble } from '../../support/fakes/trouble.ts';

/** Three members, the first of which is this host. */
export const addresses = ['10.0.0.11', '10.0.0.12', '10.0.0.13'] as const;
export const group = 'orders';

export interface CloudHarness extends Harness {
  /** A fresh agent on the first host. */
  agent(): Cloud;
  /** Ids in the order of `addresses`. */
  ids(): readonly string[];
  /** What the cloud says of a member: the words of AWS, or the meaning where there are none. */
  lifecycle(id: string, words: string, meaning: Lifecycle): Promise<void>;
  terminate(id: string): Promise<void>;
  desire(count: number): Promise<void>;
  /** Gives the group's new hosts another image, and returns its id. */
  launchFrom(release: string | undefined): Promise<string>;
  /** Every reading of the group or of its machines has it. */
  trouble(trouble: Trouble): Promise<void>;
  /** The group's list comes so. */
  distort(how: 'empty' | 'partial' | 'reordered'): Promise<void>;
  /** Three members, no trouble. */
  reset(): Promise<void>;
}

const soon = () => within(10_000);

const words: readonly (readonly [string, Lifecycle])[] = [
  ['Pending', 'joining'],
  ['Pending:Wait', 'joining'],
  ['Pending:Proceed', 'joining'],
  ['InService', 'active'],
  ['EnteringStandby', 'standby'],
  ['Standby', 'standby'],
  ['Terminating:Wait', 'leaving'],
  ['Detaching', 'leaving'],
  ['SomethingNewOfNextYear', 'unknown'],
];

export const cloudSuite = (name: string, make: () => Promise<CloudHarness>): void => {
  describe(`Cloud: ${name}`, () => {
    const world = shared(make);

    const read = async (cloud = world.h.agent()): Promise<MemberList> =>
      cloud.members(await cloud.identify(soon()), soon());
    const second = (): string => world.h.ids()[1] ?? 'none';

    it('identifies this host', async () => {
      const identity = await world.h.agent().identify(soon());
      expect(identity).toMatchObject({ instance: world.h.ids()[0], address: addresses[0], group });
      expect(identity.hostname).not.toBe('');
    });

    it('lists every member with its address, sorted by id', async () => {
      const list = await read();
      const expected = world.h.ids().map((id, n) => ({ id, address: addresses[n], lifecycle: 'active' }));
      expect(list.members).toMatchObject([...expected].sort((a, b) => (a.id < b.id ? -1 : 1)));
      expect(list).toMatchObject({ group, desired: 3 });
      expect(list.incarnation).toMatch(/^[\w-]+$/);
    });

    it('reports the desired size separately from the members', async () => {
      await world.h.desire(5);
      expect(await read()).toMatchObject({ desired: 5, members: [{}, {}, {}] });
    });

    it('leads to the image of a new host, and to the release in it', async () => {
      const agent = world.h.agent();
      const images = async () => agent.launchImages(await agent.identify(soon()), soon());
      // Unknown is not the same as no image, which would let a change-over begin.
      expect(await images()).toEqual([{}]);
      for (const release of [undefined, '0.7.0']) {
        const id = await world.h.launchFrom(release);
        expect(await images()).toEqual([{ id, release }]);
      }
    });

    it('does not answer for the images while the group cannot be read', async () => {
      const agent = world.h.agent();
      const identity = await agent.identify(soon());
      await world.h.trouble('denied');
      await expect(agent.launchImages(identity, soon())).rejects.toMatchObject({ fault: 'denied' });
    });

    it.each(words)('takes %s for %s', async (said, meaning) => {
      await world.h.lifecycle(second(), said, meaning);
      const member = (await read()).members.find((m) => m.id === second());
      expect(member).toMatchObject({ lifecycle: meaning });
      expect(member?.because).not.toBe('');
    });

    it('shows one that it listed before as gone when the machine is terminated', async () => {
      const agent = world.h.agent();
      await read(agent);
      await world.h.terminate(second());
      const after = await read(agent);
      expect(after.members.find((m) => m.id === second())).toMatchObject({ lifecycle: 'gone' });
    });

    it("sets, repeats and changes a member's tag, and shows it in the next read", async () => {
      const agent = world.h.agent();
      const { region } = await agent.identify(soon());
      const member = { instance: second(), ...(region === undefined ? {} : { region }) };
      const tagOf = async (id: string) =>
        (await read(agent)).members.find((m) => m.id === id)?.tags['hostkeel:role'];
      for (const value of ['replica', 'writer', 'writer']) {
        await agent.tag(member, { key: 'hostkeel:role', value }, soon());
        expect(await tagOf(second())).toBe(value);
      }
      expect(await tagOf(world.h.ids()[0] ?? '')).toBeUndefined();
    });

    it('releases a member that a hook holds, but not in a dry run, and reports when no hook holds it', async () => {
      const agent = world.h.agent();
      const { region } = await agent.identify(soon());
      const member = { instance: second(), group, ...(region === undefined ? {} : { region }) };
      const isHeld = async () => (await read(agent)).members.find((m) => m.id === second())?.held;
      await expectFault(agent.release(member, { name: 'hook' }, soon()), 'invalid');
      await agent.release(member, { name: 'hook', again: true }, soon());
      await world.h.lifecycle(second(), 'Terminating:Wait', 'leaving');
      expect(await isHeld()).toBe(true);
      await agent.release(member, { name: 'hook', rehearsed: true }, soon());
      expect(await isHeld()).toBe(true);
      await agent.release(member, { name: 'hook' }, soon());
      expect(await isHeld()).toBeUndefined();
    });

    it("extends a new member's launch hook, and counts the member as in service once released", async () => {
      const agent = world.h.agent();
      const { region } = await agent.identify(soon());
      const member = { instance: second(), group, ...(region === undefined ? {} : { region }) };
      const found = async () => (await read(agent)).members.find((m) => m.id === second());
      await expectFault(agent.prolong(member, { name: 'hook' }, soon()), 'invalid');
      await agent.prolong(member, { name: 'hook', rehearsed: true }, soon());
      await agent.prolong(member, { name: 'hook', again: true }, soon());
      await world.h.lifecycle(second(), 'Pending:Wait', 'joining');
      await agent.prolong(member, { name: 'hook' }, soon());
      expect(await found()).toMatchObject({ lifecycle: 'joining', launching: true });
      await agent.release(member, { name: 'hook' }, soon());
      expect(await found()).toMatchObject({ lifecycle: 'active' });
      expect(await found()).not.toHaveProperty('launching');
    });

    it('reports a termination to the affected host only', async () => {
      const agent = world.h.agent();
      expect(await agent.departs(soon())).toBe(false);
      await world.h.lifecycle(second(), 'Terminating:Wait', 'leaving');
      expect(await agent.departs(soon())).toBe(false);
      await world.h.lifecycle(world.h.ids()[0] ?? '', 'Terminating:Wait', 'leaving');
      expect(await agent.departs(soon())).toBe(true);
    });

    it('gives the same list whatever the order of the answers', async () => {
      const before = await read();
      await world.h.distort('reordered');
      expect(await read()).toEqual(before);
    });

    it.each(['empty', 'partial'] as const)(
      'makes an error of an answer that is %s, never a short list',
      async (how) => {
        const agent = world.h.agent();
        const identity = await agent.identify(soon());
        await agent.members(identity, soon());
        await world.h.distort(how);
        const error = await agent.members(identity, soon()).catch((e: unknown) => e);
        expect(error).toMatchObject({
          name: 'ProviderError',
          fault: expect.stringMatching(/invalid|not-found/),
        });
      },
    );

    it.each([
      ['throttled', 'throttled'],
      ['unavailable', 'unreachable'],
      ['dropped', 'unreachable'],
      ['denied', 'denied'],
    ] as const)('makes an error of a cloud that is %s', async (trouble, fault) => {
      const agent = world.h.agent();
      const identity = await agent.identify(soon());
      await world.h.trouble(trouble);
      const error = await expectFault(agent.members(identity, soon()), fault);
      expect(error.message).toContain('autoscaling:DescribeAutoScalingGroups');
      if (trouble === 'denied') expect(error.remedy).toContain('allow autoscaling:DescribeAutoScalingGroups');
    });

    it('times out when nothing answers, and aborts at once', async () => {
      const agent = world.h.agent();
      const identity = await agent.identify(soon());
      await world.h.trouble('silent');
      const { ms } = await timed(() => expectFault(agent.members(identity, within(500)), 'timeout'));
      expect(ms).toBeLessThan(2_000);
      const { rejection, ms: abortMs } = await abortDuring((ctx) => agent.members(identity, ctx));
      expect(rejection).toEqual(new Error('the agent stops'));
      expect(abortMs).toBeLessThan(200);
    });
  });
};
