/** The cloud in memory keeps the same promises. */
import type { MemberList } from '../../../src/model/membership.ts';
import { FakeCloud, fakeIdentity, fakeMember } from '../../support/fakes/cloud.ts';
import { addresses, type CloudHarness, cloudSuite, group } from './suite.ts';

const make = async (): Promise<CloudHarness> => {
  const ids = ['i-0c', 'i-0a', 'i-0b'];
  const fresh = (): FakeCloud => {
    const members = ids.map((id, n) => fakeMember(id, addresses[n] ?? ''));
    const list: MemberList = { group, incarnation: 'unique-1', desired: 3, members };
    return new FakeCloud({ identity: fakeIdentity('i-0c', addresses[0], group), list });
  };
  let fake = fresh();
  const addressOf = (id: string): string => addresses[ids.indexOf(id)] ?? '';
  return {
    agent: () => fake,
    ids: () => ids,
    lifecycle: async (id, words, meaning) =>
      fake.put({
        ...fakeMember(id, addressOf(id), meaning),
        ...(words === 'Terminating:Wait' ? { held: true } : {}),
        ...(words === 'Pending:Wait' ? { launching: true } : {}),
      }),
    terminate: async (id) => fake.put(fakeMember(id, addressOf(id), 'gone')),
    desire: async (count) => {
      fake.list = { ...fake.list, desired: count };
    },
    launchFrom: async (release) => {
      fake.images = [{ id: 'ami-1', release }];
      return 'ami-1';
    },
    trouble: async (trouble) => {
      fake.trouble = trouble;
    },
    distort: async (how) => {
      if (how === 'reordered') fake.list = { ...fake.list, members: [...fake.list.members].reverse() };
      else fake.incomplete = true;
    },
    reset: async () => {
      fake = fresh();
    },
    stop: async () => {},
  };
};

cloudSuite('fake', make);
