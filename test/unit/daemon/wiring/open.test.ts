/** From files to an agent that can run: nobody is asked before it must be, and references are solved by then. */
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { makePaths } from '../../../../src/config/paths.ts';
import { openAgent } from '../../../../src/daemon/wiring/open.ts';
import { type TestHost, testHost } from '../../../support/builders/host.ts';

const signal = new AbortController().signal;
let host: TestHost;
beforeEach(async () => {
  host = testHost();
  await host.configure();
});
afterEach(() => host.remove());

const open = () => openAgent({ paths: makePaths({ config: host.config, root: host.root }, {}), env: {} });
const edit = (from: string | RegExp, to: string): void =>
  writeFileSync(host.config, readFileSync(host.config, 'utf8').replace(from, to));

describe('an opened agent', () => {
  it('has read its configuration and state, but not its identity', async () => {
    edit('address: 127.0.0.1', 'address: 192.0.2.7');
    const { agent, state } = await open();
    expect(agent.config.cluster.name).toBe('orders');
    expect(state.now()).toEqual({ v: 1, loaded: {}, stages: {}, notes: {} });
    await expect(agent.assembly(signal)).rejects.toThrow('none of the members of orders is this host');
  });

  it('is assembled with the services of this host and what its references stand for', async () => {
    await host.configure('services: { mysql: { profile: mysql } }');
    edit('name: orders', "name: 'c-${instance.id}'");
    const { agent } = await open();
    const { config, services, ports } = await agent.assembly(signal);
    expect(config.cluster.name).toBe('c-one');
    expect(agent.config.cluster.name).toBe('c-one');
    expect(services.map((s) => [s.name, s.profile])).toEqual([['mysql', 'mysql']]);
    expect(ports.store('one')).toBe(ports.store('one'));
    expect(ports.store('two')).not.toBe(ports.store('one'));
  });

  it('refuses a reference that stands for nothing here, by file and line', async () => {
    edit('name: orders', "name: 'c${instance.tags.Cluster}'");
    const { agent } = await open();
    await expect(agent.assembly(signal)).rejects.toMatchObject({ exit: 'config' });
  });

  it('keeps what runs when the next configuration refers to nothing', async () => {
    const { agent } = await open();
    const before = await agent.assembly(signal);
    edit('name: orders', "name: 'c${instance.tags.Cluster}'");
    await expect(agent.reload(signal)).rejects.toMatchObject({ exit: 'config' });
    expect(await agent.assembly(signal)).toBe(before);
    edit(/name: 'c.*'/, 'name: billing');
    await agent.reload(signal);
    expect((await agent.assembly(signal)).config.cluster.name).toBe('billing');
  });

  it('keeps its readings at a reload, and refreshes them', async () => {
    const { agent } = await open();
    await agent.run(signal);
    const { memory } = (await agent.assembly(signal)).collector;
    await host.configure('timing: { cycle: 20s }');
    await agent.reload(signal);
    const { collector, config } = await agent.assembly(signal);
    expect(config.timing.cycleMs).toBe(20_000);
    expect(collector.memory).toMatchObject({ merged: memory.merged, stability: memory.stability });
    expect(collector.memory.secrets).toBe(memory.secrets);
  });

  it('runs a whole cycle, saves its members, and publishes its status', async () => {
    const { agent, state } = await open();
    expect(await agent.run(signal)).toMatchObject({
      converged: true,
      outcome: { changed: false, stages: [] },
    });
    expect(state.now().members?.value).toMatchObject({ incarnation: 'one', members: [{ id: 'one' }] });
    const kept = join(host.root, 'var/lib/hostkeel/state.json');
    expect(JSON.parse(readFileSync(kept, 'utf8'))).toMatchObject({
      members: { value: { incarnation: 'one' } },
    });
    expect(agent.status).toMatchObject({ instance: 'one', incarnation: 'one', governor: { well: true } });
    expect(agent.facts?.host.hostname).toBe(hostname());
    expect(readFileSync(kept, 'utf8')).not.toContain('Pa55');
  });

  it('reports why a secret is unusable, and keeps running', async () => {
    chmodSync(join(host.root, 'secret.json'), 0o640);
    const { agent } = await open();
    const { facts } = await agent.run(signal);
    expect(facts.secrets).toMatchObject({
      kind: 'unknown',
      because: expect.stringContaining('has mode 0640'),
    });
  });

  it('journals what lies in the inbox, once', async () => {
    const { journal } = await open();
    expect(await journal()).toEqual([]);
    const inbox = join(host.root, 'var/lib/hostkeel/inbox');
    mkdirSync(inbox, { recursive: true });
    writeFileSync(join(inbox, '1-2-ab.json'), '{"phase":"post","values":{"FAILED_HOST":"h"},"invalid":[]}');
    expect(await journal()).toMatchObject([
      { id: '1-2-ab.json', phase: 'post', values: { FAILED_HOST: 'h' } },
    ]);
    expect(await journal()).toEqual([]);
    expect((await host.agent(['failovers'])).stdout).toContain('post');
  });
});
