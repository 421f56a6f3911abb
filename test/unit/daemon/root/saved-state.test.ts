/** The state that is saved for a new root volume follows the agent, counts once, and only on its instance. */
import { expect, it } from 'vitest';
import { SavedState, savedStatePath } from '../../../../src/daemon/root/saved-state.ts';
import { stateHolder } from '../../../../src/host/state/holder.ts';
import { OperatorError } from '../../../../src/model/errors.ts';
import { withNotes } from '../../../../src/model/note.ts';
import { rootNote } from '../../../../src/model/root-replacement.ts';
import { type AgentState, emptyState } from '../../../../src/model/state.ts';
import { outlastsRoot } from '../../../../src/services/kept-notes.ts';
import { hastyClock } from '../../../support/fakes/clock.ts';
import { FakeFiles } from '../../../support/fakes/files.ts';

const path = '/data/lost+found/.hostkeel-state.json';
const owner = { config: '/etc/hostkeel/agent.yaml', services: ['db'], alone: false, digest: 'd' };
const acknowledging = (epoch: number) => (state: AgentState) => ({
  ...state,
  owner,
  acknowledged: { incarnation: 'inc-1', epoch, voters: 1 },
});
const prepared = rootNote().write({ instance: 'i-1', path, since: 1, until: 2 });

/** One data volume, and root volumes that are booted with it. */
const instance = () => {
  const files = new FakeFiles(hastyClock());
  const boot = async (root = { state: emptyState }, id = 'i-1') => {
    const save = async (state: AgentState) => void Object.assign(root, { state });
    const saved = new SavedState({ load: async () => root.state, save }, files, outlastsRoot);
    const state = stateHolder(saved, await saved.load());
    await saved.takeUp(state, id, path);
    return { root, state, saved, epoch: () => state.now().acknowledged?.epoch };
  };
  const prepare = async () => {
    const agent = await boot();
    await agent.state.update(acknowledging(3));
    await agent.state.update((state) => withNotes(state, prepared));
    return agent;
  };
  return { files, boot, prepare };
};

it('lies beside the data of the first service that has any', () => {
  expect(savedStatePath([{}, { places: { directories: ['/data'] } }])).toBe(path);
  expect(savedStatePath([{}])).toBeUndefined();
});

it('has what the agent promised after the preparation, and counts once', async () => {
  const { files, boot, prepare } = instance();
  await (await prepare()).state.update(acknowledging(4));
  const next = await boot();
  expect([next.epoch(), rootNote().isEmpty(next.root.state), files.tree.has(path)]).toEqual([4, true, false]);
  expect((await boot()).epoch()).toBeUndefined();
});

it('keeps promises, and nothing that is derived from a secret or describes the root volume', async () => {
  const { files, boot, prepare } = instance();
  const notes = {
    'db.witness': { epoch: 3 },
    'db.login': { tag: 'of-a-password' },
    'rewind.entered': { begin: 'x' },
  };
  const loaded = { 'db.service': { cold: 'of-a-password', hot: '', invocation: '' } };
  await (await prepare()).state.update((state) => ({ ...withNotes(state, notes), loaded }));
  expect(files.tree.get(path)).toMatchObject({
    mode: 0o600,
    content: expect.not.stringContaining('of-a-password'),
  });
  expect(Object.keys((await boot()).state.now().notes)).toEqual(['db.witness', 'rewind.entered']);
});

it.each([
  ['another instance', 'i-2', 'root'],
  ["the server's account", 'i-1', 'mysql'],
])('does not count if it is of %s, and is swept', async (_, id, account) => {
  const { files, boot, prepare } = instance();
  await prepare();
  files.put(path, files.tree.get(path)?.content ?? '', { owner: account });
  const next = await boot(undefined, id);
  await next.saved.sweep(path);
  expect([next.epoch(), files.tree.has(path)]).toEqual([undefined, false]);
});

it('is still renewed after a reboot on the same root, until the preparation ends', async () => {
  const { files, boot, prepare } = instance();
  const again = await boot((await prepare()).root);
  await again.saved.sweep(path);
  await again.state.update(acknowledging(5));
  expect(files.tree.get(path)?.content).toContain('"epoch":5');
  await again.state.update((state) => withNotes(state, rootNote().clear()));
  expect([again.epoch(), files.tree.has(path)]).toEqual([5, false]);
});

it('makes the old root volume worthless once a new one has taken it up', async () => {
  const { boot, prepare } = instance();
  const { root } = await prepare();
  await (await boot()).state.update(acknowledging(4));
  expect((await boot(root)).state.now()).toEqual(emptyState);
});

it('lets no promise count that it lacks, and no preparation end while it is there', async () => {
  const { files, prepare } = instance();
  const { state, root } = await prepare();
  files.trouble = new OperatorError('failed', 'the disk fails', 'replace it');
  await expect(state.update(acknowledging(4))).rejects.toThrow('the disk fails');
  await expect(state.update((now) => withNotes(now, rootNote().clear()))).rejects.toThrow('the disk fails');
  expect([state.saved().acknowledged?.epoch, rootNote().isEmpty(root.state)]).toEqual([3, false]);
});
