/** A cloud in memory: what tests say is what a complete reading shows. Records who asked. */

import type { CallContext } from '../../../src/model/call.ts';
import { ProviderError } from '../../../src/model/errors.ts';
import type { Identity, Member, MemberList } from '../../../src/model/membership.ts';
import type { Notice } from '../../../src/model/notice.ts';
import type { Cloud, Hook, LaunchImage } from '../../../src/providers/cloud/port.ts';
import { suffer, type Trouble } from './trouble.ts';

export interface FakeCloudOptions {
  readonly identity: Identity;
  readonly list: MemberList;
}

export const fakeIdentity = (id: string, address: string, group: string): Identity => ({
  instance: id,
  address,
  hostname: `host-${id}`,
  region: 'eu-west-1',
  zone: 'eu-west-1a',
  group,
  tags: {},
});

export const fakeMember = (
  id: string,
  address: string,
  lifecycle: Member['lifecycle'] = 'active',
): Member => ({
  id,
  address,
  lifecycle,
  because: `${lifecycle}, as the test says`,
  zone: 'eu-west-1a',
  tags: {},
});

export class FakeCloud implements Cloud {
  readonly calls: ('identify' | 'members' | 'tag' | 'release' | 'prolong')[] = [];
  identity: Identity;
  list: MemberList;
  trouble: Trouble | undefined;
  /** The next readings lack something: as with the real one, that is an error and never a list. */
  incomplete = false;
  announced: Notice | undefined;
  images: readonly LaunchImage[] = [{}];

  constructor(options: FakeCloudOptions) {
    this.identity = options.identity;
    this.list = options.list;
  }

  async identify(ctx: CallContext): Promise<Identity> {
    this.calls.push('identify');
    await suffer(this.trouble, 'metadata', ctx);
    return this.identity;
  }

  async departs(ctx: CallContext): Promise<boolean> {
    await suffer(this.trouble, 'metadata', ctx);
    return this.list.members.some((m) => m.id === this.identity.instance && m.lifecycle === 'leaving');
  }

  async notice(ctx: CallContext): Promise<Notice | undefined> {
    await suffer(this.trouble, 'metadata', ctx);
    return this.announced;
  }

  async members(_identity: Identity, ctx: CallContext): Promise<MemberList> {
    this.calls.push('members');
    await suffer(this.trouble, 'autoscaling:DescribeAutoScalingGroups', ctx);
    if (this.incomplete || this.list.members.length === 0)
      throw new ProviderError('invalid', `the group ${this.list.group} came incomplete`, 'nothing to do');
    return { ...this.list, members: [...this.list.members].sort((a, b) => (a.id < b.id ? -1 : 1)) };
  }

  async launchImages(_identity: Identity, ctx: CallContext): Promise<readonly LaunchImage[]> {
    await suffer(this.trouble, 'autoscaling:DescribeAutoScalingGroups', ctx);
    return this.images;
  }

  async tag(
    { instance }: { readonly instance: string },
    { key, value, rehearsed }: { readonly key: string; readonly value: string; readonly rehearsed?: true },
    ctx: CallContext,
  ): Promise<void> {
    this.calls.push('tag');
    await suffer(this.trouble, 'ec2:CreateTags', ctx);
    const member = this.list.members.find((m) => m.id === instance);
    if (member === undefined)
      throw new ProviderError(
        'not-found',
        `ec2:CreateTags: there is no instance ${instance}`,
        'nothing to do',
      );
    if (rehearsed === undefined) this.put({ ...member, tags: { ...member.tags, [key]: value } });
  }

  async release(
    { instance }: { readonly instance: string },
    { name, rehearsed, again }: Hook,
    ctx: CallContext,
  ): Promise<void> {
    this.calls.push('release');
    await suffer(this.trouble, 'autoscaling:CompleteLifecycleAction', ctx);
    if (rehearsed || (again && !this.#isAwaited(instance))) return;
    const { held: _, launching, ...rest } = this.#awaited(instance, name);
    this.put(launching ? { ...rest, lifecycle: 'active' } : rest);
  }

  async prolong(
    { instance }: { readonly instance: string },
    { name, rehearsed, again }: Hook,
    ctx: CallContext,
  ): Promise<void> {
    this.calls.push('prolong');
    await suffer(this.trouble, 'autoscaling:RecordLifecycleActionHeartbeat', ctx);
    if (!rehearsed && !(again && !this.#isAwaited(instance))) this.#awaited(instance, name);
  }

  #isAwaited(instance: string): boolean {
    const member = this.list.members.find((m) => m.id === instance);
    return member?.held === true || member?.launching === true;
  }

  #awaited(instance: string, hook: string): Member {
    const member = this.list.members.find((m) => m.id === instance);
    if (member?.held !== true && member?.launching !== true)
      throw new ProviderError('invalid', `${instance} does not wait for ${hook}`, 'nothing to do');
    return member;
  }

  /** Changes or adds one member. */
  put(member: Member): void {
    this.list = { ...this.list, members: [...this.list.members.filter((m) => m.id !== member.id), member] };
  }
}
