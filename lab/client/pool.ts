/**
 * A pool that logs in anew for each statement, with the URL that is in a file at that moment. Arguments: the file, and the addresses
 * of its connections. It prints one line for each attempt: the password, and `ok` or the error's code.
 */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { createConnection } from 'mysql2/promise';

const [file = '', ...addresses] = process.argv.slice(2);

const attempt = async (url: URL): Promise<string> => {
  const connection = await createConnection({
    uri: url.href,
    connectTimeout: 20_000,
    allowPublicKeyRetrieval: true,
  });
  connection.on('error', () => undefined);
  await connection.query({ sql: 'SHOW TABLES', timeout: 20_000 }).finally(() => connection.destroy());
  return 'ok';
};

await Promise.all(
  addresses.map(async (host) => {
    for (; ; await sleep(50)) {
      const url = Object.assign(new URL(readFileSync(file, 'utf8')), { host });
      const outcome = await attempt(url).catch((error) => error.code ?? String(error));
      process.stdout.write(`${url.password} ${outcome}\n`);
    }
  }),
);
