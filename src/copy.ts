/**
 * Sends or receives a copy of a server's data. It runs in its own unit, so it outlives the agent and keeps the data out of its loop.
 * - `give SOCKET BYTES-PER-SECOND`: the donor, on the connection that is its standard input.
 * - `take DIRECTORY NAME ADDRESS:PORT SERVICE USER`: the recipient of a MariaDB copy.
 * - `take clone DIRECTORY NAME ADDRESS:PORT USER BYTES-PER-SECOND`: the recipient of a MySQL clone.
 * Secrets are never arguments: the agent serves them on its own socket, to root alone.
 */

import { Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { giveCopy } from './backup/mysql/seed/donor.ts';
import { type Progress, withProgressFile } from './backup/mysql/seed/progress.ts';
import { takeCopy } from './backup/mysql/seed/recipient.ts';
import { askForCopy, secured } from './backup/mysql/seed/wire.ts';
import { takeClone } from './backup/mysql/servers/mysql/take.ts';
import { systemClock } from './host/clock/system.ts';
import { diskFiles } from './host/files/disk.ts';
import { createHttp } from './host/http/node.ts';
import { mysql2Sql } from './host/sql/mysql2.ts';
import { type Fields, isFields, parseJson } from './lib/json.ts';
import { messageOf } from './lib/message.ts';
import { copyBegins, copyKeyPath } from './model/copy.ts';
import { OperatorError } from './model/errors.ts';
import { runtimeDirectory } from './model/places.ts';
import { type Credential, Secret } from './model/secret.ts';
import { readMemberTls } from './tls/member-files.ts';
import { tlsPaths } from './tls/member-paths.ts';

const stop = new AbortController();
for (const name of ['SIGTERM', 'SIGINT'] as const)
  process.once(name, () => stop.abort(new Error('it was stopped')));
const { signal } = stop;

/** The agent may be starting. */
const keyTries = 30;

const secretsFromAgent = async (runtime: string): Promise<Fields & { readonly key: string }> => {
  const question = {
    method: 'POST',
    url: `http://agent${copyKeyPath}`,
    socket: join(runtime, 'agent.sock'),
  } as const;
  for (let tries = 1; ; tries += 1) {
    const answer = await createHttp()
      .request(question, { signal, deadlineMs: 5_000 })
      .catch((error: unknown) => messageOf(error));
    const parsed = typeof answer === 'string' ? undefined : parseJson(answer.body);
    if (isFields(parsed) && typeof parsed['key'] === 'string') return { ...parsed, key: parsed['key'] };
    if (tries === keyTries)
      throw new Error(
        `cannot get the copy key from the agent: ${typeof answer === 'string' ? answer : answer.status}`,
      );
    await sleep(1_000, undefined, { signal });
  }
};

const keysFromAgent = async (runtime: string): Promise<readonly [key: string, other: string | undefined]> => {
  const { key, other } = await secretsFromAgent(runtime);
  return [key, typeof other === 'string' ? other : undefined];
};

const give = async ([
  socket = '',
  rate = '0',
  runtime = runtimeDirectory,
]: readonly string[]): Promise<void> => {
  const keys = await keysFromAgent(runtime);
  const connection = new Socket({ fd: 0, readable: true, writable: true });
  connection.write(`${copyBegins}\n`);
  const to = await secured(connection, ...keys);
  await giveCopy({ to, socket, sql: mysql2Sql(systemClock()), bytesPerSecond: Number(rate), signal });
};

type Taking = (progress: Progress, signal: AbortSignal) => Promise<void>;

const tracked = (directory: string, name: string, taking: Taking): Promise<void> =>
  withProgressFile(directory, name, signal, async (...how) => {
    await taking(...how);
    return {};
  });

const take = (args: readonly string[]): Promise<void> => {
  const [directory = '', name = '', place = '', service = '', user = '', runtime = runtimeDirectory] = args;
  const [address = '', port = ''] = place.split(':');
  return tracked(directory, name, async (progress, either) => {
    const keys = await keysFromAgent(runtime);
    const from = await askForCopy({ address, port: Number(port), service, name }, ...keys);
    await takeCopy({ from, name, directory, user, progress, signal: either });
  });
};

const loginIn = ({ login }: Fields): Credential => {
  if (!isFields(login) || typeof login['username'] !== 'string' || typeof login['password'] !== 'string')
    throw new OperatorError(
      'config',
      'the secret has no login for replication, and data is copied with it',
      'add the key replication to the secret',
    );
  return { username: login['username'], password: new Secret('replication', '', login['password']) };
};

const clone = (args: readonly string[]): Promise<void> => {
  const [directory = '', name = '', place = '', user = '', rate = '0', runtime = runtimeDirectory] = args;
  const [host = '', port = ''] = place.split(':');
  return tracked(directory, name, async (progress, either) => {
    const credential = loginIn(await secretsFromAgent(runtime));
    const tls = await readMemberTls(diskFiles({ root: '/', state: directory }));
    await takeClone({
      from: { host, port: Number(port), credential, tls },
      tlsFiles: tlsPaths,
      directory,
      user,
      bytesPerSecond: Number(rate),
      progress,
      sql: mysql2Sql(systemClock()),
      signal: either,
    });
  });
};

const [verb, ...args] = process.argv.slice(2);
try {
  await (verb === 'give' ? give(args) : args[0] === 'clone' ? clone(args.slice(1)) : take(args));
  process.exit(0);
} catch (error) {
  process.stderr.write(`agent: copy: ${messageOf(error)}\n`);
  process.exit(1);
}
