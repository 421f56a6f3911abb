/** What a real server shows of the clients that would block a switchover, and how `--force` ends them. */
import { expect, it } from 'vitest';
import { observeBlockers } from '../../../src/services/mysql/blockers.ts';
import { unblockStages } from '../../../src/services/mysql/desired/unblock.ts';
import { optionsSchema } from '../../../src/services/mysql/options.ts';
import * as by from '../builders/mysql.ts';
import { until } from './ask.ts';
import { sqlPort } from './host.ts';
import { attach, type Pair } from './semi-sync-pair.ts';
import type { SemiSyncServer } from './semi-sync-server.ts';

const ask = (server: SemiSyncServer, as: 'from' | 'to') => {
  const inquiry = { id: '1', from: 'i-2', to: 'i-3', [as]: 'i-1', ends: true } as const;
  const ctx = { signal: new AbortController().signal, deadlineMs: 20_000 };
  return observeBlockers(by.facts('i-1', { inquiry }), { sql: sqlPort }, server, ctx);
};

const foundOn = async (server: SemiSyncServer, as: 'from' | 'to') => (await ask(server, as))?.found;

const force = async (server: SemiSyncServer, as: 'from' | 'to'): Promise<void> => {
  const blockers = await ask(server, as);
  const input = { service: 'mysql', options: optionsSchema.parse({}), config: by.config() };
  const observed = { ...by.observed('i-1'), dialect: server.dialect, ...(blockers && { blockers }) };
  const [want] = unblockStages(input, observed)[0]?.wants ?? [];
  if (want?.kind !== 'do' || want.step.kind !== 'sql.run') throw new Error('nobody is to be disconnected');
  await server.run(...want.step.statements);
  await until('nothing blocks', async () => (await foundOn(server, as))?.length === 0);
};

export const blockersTests = (pair: Pair): void => {
  const prepared = async () => {
    await attach(pair);
    await pair.primary.run(
      'CREATE TABLE IF NOT EXISTS hostkeel.identity (cluster CHAR(9) PRIMARY KEY, incarnation CHAR(9))',
    );
    // It is on by default, and the servers of the tests save its memory.
    if (pair.primary.dialect === 'mysql')
      await pair.primary.run(
        "UPDATE performance_schema.setup_instruments SET enabled = 'YES' WHERE name LIKE '%/mdl'",
      );
    return { server: pair.primary, client: await pair.primary.connect('admin') };
  };

  it.each([
    ['LOCK TABLES app.t WRITE', true, /has locked app\.t$/],
    ['LOCK TABLES app.t READ', false, /has locked app\.t$/],
    ['FLUSH TABLES WITH READ LOCK', false, /has locked all tables$/],
  ])('names %s before a switchover, and --force ends it', async (statement, blocksPrimary, words) => {
    const { server, client } = await prepared();
    expect(await foundOn(server, 'to')).toEqual([]);
    expect(await client.run(statement)).toBe('ok');
    expect(await foundOn(server, 'to')).toEqual([expect.stringMatching(words)]);
    expect(await foundOn(server, 'from')).toEqual(blocksPrimary ? [expect.stringMatching(words)] : []);
    await force(server, 'to');
    expect(await client.run('DO 0')).toBe('error');
  });

  it('names a long write before a switchover, without its text, and no long read', async () => {
    const { server, client } = await prepared();
    const reading = (await server.connect('app')).run('SELECT SLEEP(60)');
    const writing = client.run('INSERT INTO app.t SELECT 1000000 + SLEEP(60)');
    await server.threads(2, "info LIKE '%SLEEP(60)' AND time >= 2");
    expect(await foundOn(server, 'from')).toEqual([
      expect.stringMatching(/^connection \d+ has run INSERT for \d+ s$/),
    ]);
    await force(server, 'from');
    expect(await writing).toBe('error');
    await server.threads(1, "info = 'SELECT SLEEP(60)'");
    await server.run(
      `KILL ${await server.value("SELECT id FROM information_schema.processlist WHERE info = 'SELECT SLEEP(60)'")}`,
    );
    await reading;
  });
};
