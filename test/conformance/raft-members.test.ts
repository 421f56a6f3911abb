/** Orchestrator's raft forms and changes its members, as in the recordings. */
import { describe, expect, test } from 'vitest';
import { Lab } from '../../lab/orchestrator/lab/lab.ts';
import { sleep, until } from '../../lab/orchestrator/lab/wait.ts';
import { agreed, peersSeen, settled, startWith, stateOf, stopAll } from './raft.ts';

const minute = 60_000;
const error = (message: string) => ({ Code: 'ERROR', Message: message, Details: null });

describe.concurrent('forming a group', () => {
  test('raft-cold-start: three at once', { timeout: 3 * minute }, async () => {
    await using lab = await Lab.open();
    await lab.startNodes(3);
    await settled(lab, lab.nodes, '1,2,3');
    const leader = await lab.leader();
    for (const node of lab.nodes) {
      expect(await lab.status(node)).toMatchObject({
        RaftBind: `${node.host}:10008`,
        RaftAdvertise: `${node.host}:10008`,
        State: node === leader ? 'Leader' : 'Follower',
        Healthy: true,
        IsPartOfQuorum: true,
        Leader: `${leader.host}:10008`,
        LeaderURI: `http://${leader.host}:3000`,
      });
      expect((await node.api('leader-check')).status).toBe(node === leader ? 200 : 404);
      expect((await node.api('leader-check/503')).status).toBe(node === leader ? 200 : 503);
      expect((await node.api('routed-leader-check')).status).toBe(200);
      expect((await node.api('masters')).text).toBe('null');
      expect((await node.api('problems')).text).toBe('null');
      expect((await node.api('clusters-info')).text).toBe('[]');
    }
  });

  test('raft-cold-start-staggered: one alone is a candidate, two are a group', {
    timeout: 3 * minute,
  }, async () => {
    await using lab = await Lab.open();
    const first = lab.node(1);
    await startWith(first, [1, 2, 3]);
    await until('a candidate', 10, async () => (await stateOf(first)) === 'Candidate');
    expect(await peersSeen(first)).toBe('1,2,3');
    expect((await first.api('raft-add-peer/127.0.0.4')).json).toEqual(error('Unauthorized'));
    expect((await first.api('raft-health')).status).toBe(500);
    await startWith(lab.node(2), [1, 2, 3]);
    await settled(lab, lab.nodes, '1,2,3');
    await startWith(lab.node(3), [1, 2, 3]);
    await settled(lab, lab.nodes, '1,2,3');
  });

  test('raft-self-only: alone, with an empty list, and left out of its own list', {
    timeout: 3 * minute,
  }, async () => {
    await using lab = await Lab.open();
    const node = lab.node(1);
    await startWith(node, [1]);
    await until('the API answers', 10, async () => (await node.api('raft-peers')).status === 200);
    if ((await stateOf(node)) === 'Follower') {
      expect(await lab.status(node)).toMatchObject({
        Healthy: true,
        IsPartOfQuorum: false,
        Leader: '',
        Peers: [],
      });
    }
    await settled(lab, [node], '1');
    await node.kill('SIGTERM');
    await node.start();
    await settled(lab, [node], '1');
    await node.kill('SIGTERM');
    await node.wipe();
    await startWith(node, []);
    await settled(lab, [node], '1');
    await node.kill('SIGTERM');
    await node.wipe();
    await startWith(node, [2, 3]);
    await until('a candidate', 10, async () => (await stateOf(node)) === 'Candidate');
    await sleep(3000);
    expect(await lab.status(node)).toMatchObject({ Healthy: false, IsPartOfQuorum: false, Leader: '' });
    expect(await peersSeen(node)).toBe('2,3');
  });
});

describe.concurrent('changing a group', () => {
  test('raft-add-peer: from any node, without any check', { timeout: 3 * minute }, async () => {
    await using lab = await Lab.open();
    await lab.startNodes(3);
    await startWith(lab.node(4), [4]);
    const leader = await lab.leader(lab.nodes.slice(0, 3));
    await lab.leader([lab.node(4)]);
    const follower = lab.nodes.slice(0, 3).find((n) => n !== leader) ?? leader;
    const added = await follower.api('raft-add-peer/127.0.0.4');
    expect([added.status, added.json]).toEqual([200, '127.0.0.4:10008']);
    await until(
      'the fourth follows',
      15,
      async () => (await lab.status(lab.node(4)))?.Leader === `${leader.host}:10008`,
    );
    for (const node of [leader, follower]) {
      for (const form of ['127.0.0.4', '127.0.0.4:10008', leader.host]) {
        expect((await node.api(`raft-add-peer/${form}`)).json).toEqual(
          error('Cannot add raft peer: peer already known'),
        );
      }
      expect((await node.api('raft-add-peer/')).status).toBe(404);
    }
    for (const [asked, shown] of [
      ['no-such-host.invalid', 'no-such-host.invalid:10008'],
      ['127.0.0.7:10999', '127.0.0.7:10999'],
    ]) {
      expect((await leader.api(`raft-add-peer/${asked}`)).json).toBe(shown);
      expect(await leader.json('raft-peers')).toContain(shown);
      expect((await leader.api(`raft-remove-peer/${asked}`)).json).toBe(shown);
      expect(await leader.json('raft-peers')).not.toContain(shown);
    }
    expect((await leader.api('raft-add-peer/127.0.0.9', { method: 'POST' })).status).toBe(404);
    await lab.node(4).kill('SIGTERM');
    expect(await peersSeen(leader)).toBe('1,2,3,4');
    await lab.node(4).start();
    await settled(lab, lab.nodes, '1,2,3,4');
  });

  test('raft-remove-peer: a follower, forms that fail, the leader, a removed one with a stale list', {
    timeout: 3 * minute,
  }, async () => {
    await using lab = await Lab.open();
    await lab.startNodes(4);
    await settled(lab, lab.nodes, '1,2,3,4');
    const leader = await lab.leader();
    const [removed, asked, other] = lab.nodes.filter((n) => n !== leader);
    if (!removed || !asked || !other) throw new Error('four nodes were started');
    expect((await asked.api(`raft-remove-peer/${removed.host}`)).json).toBe(`${removed.host}:10008`);
    const rest = lab.nodes.filter((n) => n !== removed);
    await settled(lab, rest, rest.map((n) => n.number).join(','));
    await until(
      'the removed node knows no leader',
      10,
      async () => (await lab.status(removed))?.Leader === '',
    );
    expect(await lab.status(removed)).toMatchObject({
      State: 'Follower',
      Healthy: true,
      IsPartOfQuorum: false,
      LeaderURI: `http://${leader.host}:3000`,
      Peers: [`${removed.host}:10008`],
    });
    expect((await removed.api('raft-health')).json).toBe('healthy');
    for (const node of [leader, asked]) {
      for (const form of [removed.host, `${removed.host}:10008`, '127.0.0.99']) {
        expect((await node.api(`raft-remove-peer/${form}`)).json).toEqual(
          error('Cannot remove raft peer: peer is unknown'),
        );
      }
    }
    expect((await removed.api(`raft-remove-peer/${asked.host}`)).json).toEqual(error('Unauthorized'));
    expect((await leader.api(`raft-add-peer/${removed.host}`)).json).toBe(`${removed.host}:10008`);
    await settled(lab, lab.nodes, '1,2,3,4');
    expect((await leader.api(`raft-remove-peer/${leader.host}`)).json).toBe(`${leader.host}:10008`);
    const left = lab.nodes.filter((n) => n !== leader);
    const next = await settled(lab, left, left.map((n) => n.number).join(','));
    await leader.kill('SIGTERM');
    await leader.start();
    await until('the removed leader is a candidate', 15, async () => (await stateOf(leader)) === 'Candidate');
    await sleep(3000);
    expect((await lab.leader(left)).host).toBe(next.host);
  });

  test('raft-stale-raftnodes, -2: single and rolling restarts keep the live set, a full one takes the file', {
    timeout: 3 * minute,
  }, async () => {
    await using lab = await Lab.open();
    await lab.startNodes(3);
    await startWith(lab.node(4), [4]);
    const leader = await lab.leader(lab.nodes.slice(0, 3));
    await leader.api('raft-add-peer/127.0.0.4');
    await settled(lab, lab.nodes, '1,2,3,4');
    const follower = lab.nodes.find((n) => n !== leader && n.number < 4) ?? leader;
    for (const members of [[1, 2, 3], [follower.number]]) {
      await follower.kill('SIGTERM');
      await startWith(follower, members);
      await settled(lab, lab.nodes, '1,2,3,4');
    }
    await follower.kill();
    await follower.wipe();
    await startWith(follower, [1, 2, 3]);
    await settled(lab, lab.nodes, '1,2,3,4');
    for (const node of [...lab.nodes.filter((n) => n !== leader), leader]) {
      await node.kill('SIGTERM');
      // A leader comes back when the others have theirs: one with an old file that is elected again would drop who was added.
      await agreed(
        lab,
        lab.nodes.filter((n) => n.up),
      );
      await node.start();
      await settled(lab, lab.nodes, '1,2,3,4');
    }
    await stopAll(lab.nodes);
    for (const node of lab.nodes) await node.start();
    const three = lab.nodes.slice(0, 3);
    await settled(lab, three, '1,2,3');
    await stopAll(lab.nodes);
    for (const node of lab.nodes) await startWith(node, [1, 2, 3, 4]);
    await settled(lab, lab.nodes, '1,2,3,4');
  });

  test('raft-stale-raftnodes-2, case D: a removed node is back after a full restart', {
    timeout: 3 * minute,
  }, async () => {
    await using lab = await Lab.open();
    await lab.startNodes(3);
    const leader = await settled(lab, lab.nodes, '1,2,3');
    const [removed, other] = lab.nodes.filter((n) => n !== leader);
    if (!removed || !other) throw new Error('three nodes were started');
    await leader.api(`raft-remove-peer/${removed.host}`);
    await removed.kill('SIGTERM');
    await settled(lab, [leader, other], [leader.number, other.number].sort().join(','));
    await stopAll([leader, other]);
    await leader.start();
    await other.start();
    await settled(lab, [leader, other], '1,2,3');
    await removed.start();
    await settled(lab, lab.nodes, '1,2,3');
  });
});
