/** Orchestrator's raft loses nodes, yields and takes newcomers, as in the recordings. */
import { describe, expect, test } from 'vitest';
import { Lab } from '../../lab/orchestrator/lab/lab.ts';
import type { Orchestrator } from '../../lab/orchestrator/lab/orchestrator.ts';
import { sleep, until } from '../../lab/orchestrator/lab/wait.ts';
import { agreed, peersSeen, settled, startWith, stateOf, stopAll } from './raft.ts';
import { recording, type Step } from './recordings.ts';

const minute = 60_000;

const others = (lab: Lab, node: Orchestrator): readonly Orchestrator[] => lab.nodes.filter((n) => n !== node);

const isDisabled = async (node: Orchestrator): Promise<boolean> =>
  (await node.json<{ Details: string }>('check-global-recoveries'))?.Details === 'disabled';

describe.concurrent('losing nodes', () => {
  test('raft-leader-killed: the next leader, and the old one back', { timeout: 3 * minute }, async () => {
    await using lab = await Lab.open();
    await lab.startNodes(3);
    const first = await settled(lab, lab.nodes, '1,2,3');
    await first.kill();
    const second = await lab.leader(others(lab, first), 10);
    await first.start();
    await settled(lab, lab.nodes, '1,2,3');
    await second.kill('SIGTERM');
    await lab.leader(others(lab, second), 10);
  });

  test('raft-quorum-lost: what the survivor still says and refuses', { timeout: 3 * minute }, async () => {
    await using lab = await Lab.open();
    await Promise.all([lab.startNodes(3), lab.startDatabases(3)]);
    const leader = await settled(lab, lab.nodes, '1,2,3');
    await lab.discover(leader);
    const [survivor, back] = others(lab, leader);
    if (!survivor || !back) throw new Error('three nodes were started');
    await Promise.all([leader.kill(), back.kill()]);
    await until('the survivor is a candidate', 10, async () => (await stateOf(survivor)) === 'Candidate');
    expect(await lab.status(survivor)).toMatchObject({ Healthy: false, IsPartOfQuorum: false, Leader: '' });
    expect((await lab.status(survivor))?.LeaderURI).toBe(`http://${leader.host}:3000`);
    expect(await peersSeen(survivor)).toBe('1,2,3');
    for (const step of recording('raft-quorum-lost').steps.slice(1)) {
      if (step.action?.startsWith('one killed node')) break;
      if (step.path) await sameStatus(survivor, step);
    }
    await back.start();
    const again = await lab.leader([survivor, back]);
    expect((await again.api('clusters-info')).text).toContain('"ClusterAlias":"main"');
    await back.kill();
    await survivor.kill();
  });

  test('raft-quorum-lost, second case: the leader survives alone', { timeout: 3 * minute }, async () => {
    await using lab = await Lab.open();
    await lab.startNodes(3);
    const leader = await settled(lab, lab.nodes, '1,2,3');
    await Promise.all(others(lab, leader).map((n) => n.kill()));
    await until('the leader steps down', 10, async () => (await stateOf(leader)) !== 'Leader');
    await until('and becomes a candidate', 10, async () => (await stateOf(leader)) === 'Candidate');
    expect((await leader.api('raft-health')).status).toBe(500);
    expect((await leader.api('raft-add-peer/127.0.0.4')).json).toMatchObject({ Message: 'Unauthorized' });
    expect((await leader.api('graceful-master-takeover-auto/main')).json).toMatchObject({
      Message: 'Unauthorized',
    });
  });
});

/** Asks a recorded request of the survivor and compares the status, and the message of a refusal. */
const sameStatus = async (node: Orchestrator, step: Step): Promise<void> => {
  const got = await node.api(step.path?.replace('/api/', '') ?? '');
  expect(got.status, step.path).toBe(step.status);
  const wanted = step.json as { Message?: string } | string | null;
  if (step.status === 500) expect(got.json, step.path).toEqual(wanted);
  if (typeof wanted === 'string' && step.status === 200 && !wanted.startsWith('127.')) {
    expect(got.json, step.path).toBe(wanted);
  }
};

describe.concurrent('yielding', () => {
  test('raft-leader-yield-targets: a settled group gives way to the named node', {
    timeout: 3 * minute,
  }, async () => {
    await using lab = await Lab.open();
    await lab.startNodes(3);
    const leader = await settled(lab, lab.nodes, '1,2,3');
    await sleep(3000);
    const [target] = others(lab, leader);
    if (!target) throw new Error('three nodes were started');
    expect((await leader.api(`raft-yield/${target.host}`)).json).toEqual({
      Code: 'OK',
      Message: 'Asynchronously yielded',
      Details: null,
    });
    await until('the target leads', 15, async () => (await stateOf(target)) === 'Leader');
    await settled(lab, lab.nodes, '1,2,3');
    const hinted = await target.api('raft-yield-hint/127.0.0.99');
    expect(hinted.json).toEqual({
      Code: 'OK',
      Message: 'Asynchronously yielded by hint 127.0.0.99',
      Details: '127.0.0.99',
    });
    await settled(lab, lab.nodes, '1,2,3');
  });

  test('raft-leader-yield: to nobody known, and asked of a follower', { timeout: 3 * minute }, async () => {
    await using lab = await Lab.open();
    await lab.startNodes(3);
    const leader = await settled(lab, lab.nodes, '1,2,3');
    const [follower] = others(lab, leader);
    expect((await follower?.api(`raft-yield/${leader.host}:10008`))?.json).toEqual({
      Code: 'ERROR',
      Message: 'Unauthorized',
      Details: null,
    });
    await leader.api(`raft-yield/${leader.host}`);
    await sleep(1000);
    expect((await agreed(lab, lab.nodes)).host).toBe(leader.host);
    expect((await leader.api('raft-yield/127.0.0.99')).status).toBe(200);
    await until('nobody leads', 5, async () => {
      const seen = await Promise.all(lab.nodes.map(stateOf));
      return !seen.includes('Leader');
    });
    await settled(lab, lab.nodes, '1,2,3');
  });
});

describe.concurrent('newcomers and replacements', () => {
  test('raft-self-only-file-restart: alone first, two leaders afterwards', {
    timeout: 3 * minute,
  }, async () => {
    await using lab = await Lab.open();
    await lab.startNodes(3);
    const fourth = lab.node(4);
    await startWith(fourth, [4]);
    const three = lab.nodes.slice(0, 3);
    const leader = await lab.leader(three);
    await leader.api('raft-add-peer/127.0.0.4');
    await settled(lab, lab.nodes, '1,2,3,4');
    await stopAll(lab.nodes);
    await fourth.start();
    await settled(lab, [fourth], '4');
    for (const node of three) await node.start();
    // The fourth may give way for a moment and lead itself again: both were seen.
    await until('two leaders at once', 20, async () => {
      const seen = await Promise.all(lab.nodes.map(stateOf));
      return seen[3] === 'Leader' && seen.slice(0, 3).includes('Leader');
    });
  });

  test('raft-joiner-full-list: half of the list waits for ever, until it is added', {
    timeout: 3 * minute,
  }, async () => {
    await using lab = await Lab.open();
    await lab.startNodes(3);
    const leader = await settled(lab, lab.nodes, '1,2,3');
    await leader.api('disable-global-recoveries');
    const joiners = [lab.node(4), lab.node(5)];
    for (const joiner of joiners) await startWith(joiner, [1, 2, 3, 4, 5]);
    await until('the joiners answer', 10, async () => (await stateOf(lab.node(5))) !== undefined);
    await sleep(5000);
    const three = lab.nodes.slice(0, 3);
    expect((await settled(lab, three, '1,2,3')).host).toBe(leader.host);
    for (const joiner of joiners) {
      expect(await stateOf(joiner)).not.toBe('Leader');
      expect(await lab.status(joiner)).toMatchObject({ IsPartOfQuorum: false, Leader: '' });
    }
    for (const joiner of joiners) {
      await until(`${joiner.host} is added`, 20, async () => {
        const asked = await (await agreed(lab, three)).api(`raft-add-peer/${joiner.host}`);
        return asked.status === 200 || asked.text.includes('already known');
      });
    }
    await settled(lab, lab.nodes, '1,2,3,4,5');
    await until('the joiners have the state', 10, async () =>
      (await Promise.all(joiners.map(isDisabled))).every(Boolean),
    );
  });

  test('raft-joiner-full-list, case B: a blank majority of its list takes the group over', {
    timeout: 3 * minute,
  }, async () => {
    await using lab = await Lab.open();
    await lab.startNodes(3);
    await settled(lab, lab.nodes, '1,2,3');
    const blank = [4, 5, 6, 7].map((number) => lab.node(number));
    for (const node of blank) await startWith(node, [1, 2, 3, 4, 5, 6, 7]);
    const leader = await agreed(lab, lab.nodes);
    expect(blank.map((n) => n.host)).toContain(leader.host);
  });

  test('raft-member-replaced-same-ip: a wiped follower gets the whole state back', {
    timeout: 3 * minute,
  }, async () => {
    await using lab = await Lab.open();
    await lab.startNodes(3);
    const leader = await settled(lab, lab.nodes, '1,2,3');
    await leader.api('disable-global-recoveries');
    await leader.api('begin-downtime/127.0.0.3/3306/agent/marker/600s');
    const [wiped] = others(lab, leader);
    if (!wiped) throw new Error('three nodes were started');
    for (const node of [wiped, leader]) {
      await node.kill();
      // A blank leader that is back in its old term is voted for again by who voted for it in that term, and then
      // leads with nothing: the others have to have elected a new one first, as they had in the recording.
      await agreed(lab, others(lab, node));
      await node.wipe();
      await node.configure({ RaftNodes: ['127.0.0.1', '127.0.0.2', '127.0.0.3'] });
      await node.start();
      await settled(lab, lab.nodes, '1,2,3');
      await until('the state is back', 30, async () => isDisabled(node));
      // The answer may be the leader's: the wiped one itself has it moments later, as recorded.
      await sleep(2000);
    }
    // A yield soon after an election may unseat the leader for another winner (recording leader-yield): asked again.
    await until('the wiped node leads', 60, async () => {
      if ((await stateOf(wiped)) === 'Leader') return true;
      await (await agreed(lab, lab.nodes)).api(`raft-yield/${wiped.host}`);
      await sleep(3000);
      return (await stateOf(wiped)) === 'Leader';
    });
    await until('the wiped leader has the state itself', 15, async () => isDisabled(wiped));
    expect(await isDisabled(wiped)).toBe(true);
  });
});
