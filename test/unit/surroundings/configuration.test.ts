/**
 * The configuration of an open writer's host changes, and then that host is cut off. Its server is closed before a successor
 * opens, and a person reads why; a reload alone never takes the writes away.
 */
import { describe, expect, it } from 'vitest';
import { defaultTerms } from '../../../src/model/lease.ts';
import { fenceEnd } from '../../../src/protocol/lease/terms.ts';
import { SurroundedHost } from '../../support/failover/surrounded-host.ts';

type Change = readonly [
  what: string,
  change: (host: SurroundedHost) => void,
  said: { readonly reload: RegExp; readonly restart: RegExp },
];

const always = (said: RegExp) => ({ reload: said, restart: said });
const isOver = always(/its lease expired .* 1 of 3 voters of list 1 answer/);
const options = (text: string) => (host: SurroundedHost) => host.edit(/$/, `    options: { ${text} }\n`);

const changes: readonly Change[] = [
  [
    'a fragment has nothing below services',
    ({ files }) => files.set('/etc/hostkeel/conf.d/50-orders.yaml', 'services:\n  # mysql:\n'),
    isOver,
  ],
  ['its service is removed', (host) => host.edit(/services:[\s\S]*/, ''), always(/has no service for it/)],
  ['its service is renamed', (host) => host.edit('  mysql:', '  database:'), isOver],
  ['another data directory', options('datadir: /srv/mysql'), always(/datadir/)],
  ['another port', options('port: 3307'), isOver],
  ['another socket', options('socket: /run/other.sock'), always(/socket/)],
  ['another program', options('dialect: mysql'), always(/dialect/)],
  [
    'another cluster',
    (host) => host.edit('name: orders', 'name: billing'),
    { reload: /cluster.name differs/, restart: /cluster orders/ },
  ],
  [
    'the tag hostkeel:services leaves it out',
    (host) => {
      host.edit(/$/, '  orchestrator: { profile: orchestrator }\n');
      host.tags = { 'hostkeel:services': 'orchestrator' };
    },
    { reload: /hostkeel:services leaves out mysql/, restart: /has no service for it on this host/ },
  ],
  ['agent.yaml is gone', ({ files }) => files.delete('/etc/hostkeel/agent.yaml'), always(/no such file/)],
];

describe.each(changes)('%s', (_, change, said) => {
  it.each(['reload', 'restart'] as const)('at a %s', async (how) => {
    const host = new SurroundedHost();
    await host.startAgent();
    expect(await host.run(6_000)).toBe(6_000);
    if (how === 'restart') host.stopAgent();
    change(host);
    if (how === 'restart') await host.startAgent();
    else await host.reload();
    const wrote = await host.run(8_000);
    if (how === 'reload') expect(wrote).toBe(8_000);
    host.cutOff();
    expect(await host.run(20_000)).toBeLessThan(fenceEnd(0, defaultTerms));
    expect(host.said.join('\n')).toMatch(said[how]);
  });
});
