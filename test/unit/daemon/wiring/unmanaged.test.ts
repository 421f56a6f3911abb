/** A server of this host that the configuration does not speak of: who sees it, and which configuration is refused for it. */
import { describe, expect, it } from 'vitest';
import { presentIn } from '../../../../src/daemon/wiring/guard.ts';
import { objectionTo } from '../../../../src/daemon/wiring/reload-refusal.ts';
import { watchOf } from '../../../../src/daemon/wiring/watch.ts';
import type { BoundService } from '../../../../src/engine/profile/bind.ts';
import type { PolledServer } from '../../../../src/guard/writable-watch.ts';
import type { AgentConfig } from '../../../../src/model/config.ts';
import type { GuardedView } from '../../../../src/model/lease.ts';
import { encodeMarker } from '../../../../src/services/mysql/datadir/marker.ts';
import { agentConfig, boundService } from '../../../support/builders/daemon.ts';
import * as by from '../../../support/builders/mysql.ts';
import { host } from '../../../support/builders/mysql-host.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';
import { guardedServer } from '../../../support/fakes/guard.ts';

const facts = by.facts('i-1', { observed: { mysql: {} } });
const database = (view: GuardedView | 'closed' = guardedServer(), name = 'mysql'): BoundService =>
  boundService(name, {
    profile: 'mysql',
    guards: true,
    serverToGuard: () => (view === 'closed' ? undefined : view),
  });
const arbiter = boundService('orchestrator');

describe('the view of the guard', () => {
  const present = (services: readonly BoundService[], seen?: PolledServer) =>
    presentIn({ facts, assembled: { services } }, () => seen)();

  it('shows the server as unmanaged if no service could manage it', () => {
    const unmanaged = 'the configuration in force has no service for it on this host';
    expect(present([arbiter])).toEqual({ mono: by.now.mono, guarded: undefined, unmanaged });
    const guarded = guardedServer({ epoch: 0 });
    const seen = { service: 'mysql', open: true, since: 1, mono: 7, unmanaged: guarded };
    expect(present([], seen)).toEqual({ mono: 7, guarded, unmanaged });
    expect(present([database('closed')])).toEqual({ mono: by.now.mono, guarded: undefined });
  });

  it('is unknown for a service that a reload has added or renamed: its server may be writable', () => {
    expect(present([arbiter, database('closed', 'db')])).toEqual({ mono: by.now.mono, guarded: 'unknown' });
  });
});

describe('a new configuration', () => {
  const assembled = (services: readonly BoundService[], config: Partial<AgentConfig> = {}) => ({
    config: agentConfig(config),
    services,
  });
  const whole = { mysql: { profile: 'mysql' } } as unknown as AgentConfig['services'];
  const running = (view?: GuardedView | 'closed') =>
    assembled([arbiter, database(view)], { services: whole });
  const remedy =
    'switch over first (agent switchover --yes), then systemctl kill --kill-who=main --signal=HUP hostkeel';

  it('is refused when it has no service for the server that writes, and says what to do', () => {
    expect(objectionTo(assembled([arbiter]), running(), facts)).toMatchObject({
      exit: 'refused',
      message: `mysql on this host is the primary of orders, and the new configuration has no service for it: ${remedy}`,
      remedy,
    });
    expect(objectionTo(assembled([arbiter], { services: whole }), running(), facts)?.message).toContain(
      'the instance tag hostkeel:services leaves out mysql',
    );
    expect(objectionTo(assembled([]), running('unknown'), facts)?.message).toContain('may be writable');
  });

  it("is refused when it makes the data another cluster's", () => {
    for (const change of [{ name: 'billing' }, { incarnation: 'second' }]) {
      const cluster = { ...agentConfig().cluster, ...change };
      const next = assembled([database()], { cluster, services: whole });
      expect(objectionTo(next, running(), facts)?.message).toContain(
        `cluster.${Object.keys(change)[0]} differs`,
      );
    }
  });

  it('is loaded if the server is read-only or unobserved, or the service was only renamed', () => {
    expect(objectionTo(assembled([]), running('closed'), facts)).toBeUndefined();
    expect(objectionTo(assembled([]), running(), undefined)).toBeUndefined();
    expect(objectionTo(assembled([]), running(), by.facts('i-1'))).toBeUndefined();
    expect(objectionTo(assembled([database('closed', 'db')]), running(), facts)).toBeUndefined();
  });
});

describe('the poll between two passes', () => {
  const setUp = (services: readonly BoundService[] | undefined) => {
    const clock = new FakeClock();
    const { files, units, sql } = host();
    files
      .put(
        '/etc/systemd/system/mariadb.service.d/hostkeel.conf',
        'ConditionPathExists=/var/lib/mysql/.hostkeel.json\n',
      )
      .put('/etc/mysql/mariadb.conf.d/zz-hostkeel.cnf', 'socket = /run/mysqld/mysqld.sock\n')
      .put('/var/lib/mysql/.hostkeel.json', encodeMarker(by.marker()));
    sql.on('read_only', [{ closed: 0 }]);
    const agent = { assembled: services && { services }, facts: undefined };
    const opened = { adapters: { clock, files, units, sql }, agent } as unknown as Parameters<
      typeof watchOf
    >[0];
    return { clock, watch: watchOf(opened, () => undefined) };
  };

  it('asks the service that manages the server, or else searches the host', async () => {
    const { watch } = setUp([boundService('mysql', { guards: true, isWritable: async () => false })]);
    await watch.poll();
    expect(watch.seen).toMatchObject({ service: 'mysql', open: false });
    const { watch: alone } = setUp([arbiter]);
    await alone.poll();
    expect(alone.seen).toMatchObject({ open: true, unmanaged: { unit: 'mariadb.service', epoch: 0 } });
  });

  it('leaves an agent that has just started the time to read its configuration', async () => {
    const { watch, clock } = setUp(undefined);
    await watch.poll();
    expect(watch.seen).toBeUndefined();
    clock.advance(30_000);
    await watch.poll();
    expect(watch.seen?.unmanaged).toBeDefined();
  });
});
