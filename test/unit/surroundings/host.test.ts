/**
 * The host around an open writer changes, and then it is cut off, with or without its agent: it is closed before a successor
 * opens, and a person reads why.
 */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { defaultTerms } from '../../../src/model/lease.ts';
import { fenceEnd } from '../../../src/protocol/lease/terms.ts';
import { agentUnit, closingUnit } from '../../support/failover/closing-units.ts';
import { SurroundedHost } from '../../support/failover/surrounded-host.ts';

const hour = 3_600_000;
const leaseIn = ({ runtime }: SurroundedHost): string => join(runtime, 'lease');
/** Nothing new can be written there. */
const fill = (host: SurroundedHost): void => void mkdirSync(`${leaseIn(host)}.new`);

type Change = readonly [
  what: string,
  change: (host: SurroundedHost) => void | Promise<void>,
  /** Why the change alone takes the lease; `undefined` where the writer is well until it is cut off. */
  said: RegExp | undefined,
];

const changes: readonly Change[] = [
  ['its package restarts the server', ({ server }) => server.restart(false), undefined],
  ['its package restarts the server, which boots open', ({ server }) => server.restart(true), undefined],
  ['the clock jumps forward', ({ clock }) => clock.jump(hour), undefined],
  ['the clock jumps back', ({ clock }) => clock.jump(-hour), undefined],
  ['/run is full', fill, undefined],
  ['the lease is overwritten', (host) => writeFileSync(leaseIn(host), 'end=soon\n'), undefined],
  ['the lease is deleted', (host) => rmSync(leaseIn(host)), undefined],
  [
    'the lease is deleted, and /run is full',
    (host) => {
      rmSync(leaseIn(host));
      fill(host);
    },
    /because the lease cannot be written: .*lease\.new/,
  ],
  [
    'the closing unit is masked',
    ({ server }) => void server.units.put(closingUnit, { load: 'masked' }),
    /because hostkeel-close\.service is masked, .*: systemctl unmask/,
  ],
  [
    'the closing unit runs something else',
    ({ server }) => void server.units.runs(closingUnit, { start: ['/bin/true'] }),
    /because hostkeel-close\.service does not run agent close-after-lease, .*systemctl cat hostkeel-close\.service/,
  ],
  [
    'the end of its agent starts nobody',
    ({ server }) => void server.units.runs(agentUnit, { stopPost: [] }),
    /because hostkeel\.service does not start hostkeel-close\.service when it stops, .*systemctl cat hostkeel\.service/,
  ],
  [
    'a person starts its agent by hand',
    (host) => {
      host.stopAgent();
      host.environment = {};
      return host.startAgent();
    },
    /because this agent runs outside of hostkeel\.service, .*: stop it, then .*systemctl start/,
  ],
  [
    'the state of its agent is lost',
    (host) => {
      host.stopAgent();
      host.loseState();
      return host.startAgent();
    },
    undefined,
  ],
];

describe.each(changes)('%s', (_, change, said) => {
  it.each([
    ['cut off', () => undefined, /its lease expired .* of 3 voters of list 1 answer, .* no answer from i-2/],
    [
      'cut off, and its agent is masked',
      (host: SurroundedHost) => host.stopAgent(),
      /no agent renewed its lease, which expired /,
    ],
  ])('and it is %s', async (_, lose, ended) => {
    const host = new SurroundedHost();
    await host.startAgent();
    await host.run(6_000);
    await change(host);
    // Until its agent has noticed, and a lease from before is over.
    await host.run(12_000);
    expect(host.said.join('\n').includes('its lease expired')).toBe(said !== undefined);
    host.cutOff();
    lose(host);
    expect(await host.run(20_000)).toBeLessThan(fenceEnd(0, defaultTerms));
    expect(host.said.join('\n')).toMatch(said ?? ended);
  });
});

it('the writer remembers its own vote for its lease: a successor may count on its word alone', async () => {
  const host = new SurroundedHost();
  await host.startAgent();
  await host.run(6_000);
  expect(host.clock.now().mono - host.proofs.lastBelow(2)).toBeLessThan(2 * defaultTerms.pollMs);
});

it('a new agent keeps the lease that it finds, however long its first pass lasts', async () => {
  const host = new SurroundedHost();
  await host.startAgent();
  await host.run(6_000);
  host.stopAgent();
  await host.startAgent();
  expect(await host.run(12_000, true)).toBe(12_000);
  host.cutOff();
  expect(await host.run(12_000, true)).toBeLessThan(fenceEnd(0, defaultTerms));
});

it('an old writer that boots where nobody answers it, and is opened by somebody, is closed at once', async () => {
  const host = new SurroundedHost();
  await host.startAgent();
  await host.run(6_000);
  host.cutOff();
  host.stopAgent();
  await host.run(20_000);
  await host.bootOpened();
  expect(await host.run(20_000)).toBeLessThan(defaultTerms.leaseMs);
  expect(host.said.join('\n')).toMatch(/this server is not known to hold epoch 1/);
});
