/** A real replica whose host is about to stop leaves the in-sync set without the primary's usual patience, and stops acknowledging. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { stopStep } from '../../../src/operations/members/planned-stop.ts';
import { notedSet } from '../../../src/services/common/replication/in-sync.ts';
import { first, until } from '../../support/mysql/ask.ts';
import { imagePrograms } from '../../support/mysql/image-programs.ts';
import { formingMs, type Lab, startLab } from '../../support/mysql/lab.ts';
import { mariadbPrograms } from '../../support/mysql/programs.ts';

describe.each([
  ['mariadb', mariadbPrograms, 'Rpl_semi_sync_slave_status'],
  ['mysql', imagePrograms, 'Rpl_semi_sync_replica_status'],
] as const)('a replica of %s', (_, programs, acknowledges) => {
  let lab: Lab;

  beforeAll(async () => {
    lab = await startLab(await programs(), { durability: 'lossless' });
    await lab.settle(lab.hosts, formingMs);
  }, 600_000);
  afterAll(() => lab?.stop());

  it('may stop once it acknowledges nothing, and commits go on', { timeout: 90_000 }, async () => {
    const primary = lab.host('i-1');
    const replica = lab.host('i-2');
    await primary.query('CREATE DATABASE before_stop');
    Object.assign(replica.daemon, { notice: { kind: 'shutdown', time: Date.now() } });
    expect(stopStep(await replica.look(), 0)).toEqual({ kind: 'wait' });
    await replica.pass();
    await primary.pass();
    expect(notedSet(primary.base(), 'mysql')?.muted).toEqual(['i-2']);
    const mayStop = async (): Promise<boolean> => {
      for (const host of lab.hosts) await host.pass();
      return stopStep(await replica.look(), 0).kind === 'go';
    };
    await until('it may stop', mayStop, 60_000);
    expect(notedSet(replica.base(), 'mysql')?.out).toEqual(['i-2']);
    expect(await first(replica, `SHOW STATUS LIKE '${acknowledges}'`)).toMatchObject({ Value: 'OFF' });
    await replica.process.stop();
    await primary.query('CREATE DATABASE after_stop');
  });
});
