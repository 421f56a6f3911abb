/**
 * The SQL of `clone.sql`. It always runs on the origin's data as it was restored, so it need not be repeatable: after a failure that data
 * is discarded. The failure is noted, so that the data is fetched again only when the file or the option has changed.
 */
import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { complaint, succeeded } from '../../host/processes/failed.ts';
import type { RunResult } from '../../host/processes/port.ts';
import { isFields, parseJson } from '../../lib/json.ts';
import { messageOf } from '../../lib/message.ts';
import { sha256 } from '../../lib/sha256.ts';
import type { Paths } from '../../model/config.ts';
import { OperatorError } from '../../model/errors.ts';
import { readNote, writeNote } from '../runner/job.ts';

export interface Task {
  readonly path: string;
  /** Runs the file as it is now, by a client that takes it on its standard input. */
  run(client: (sql: string) => Promise<RunResult>): Promise<void>;
}

const stays = 'the clone stays closed until then';

const read = async (path: string): Promise<{ readonly sql: string; readonly stamp: string }> => {
  const [sql, { mtimeMs }] = await Promise.all([readFile(path, 'utf8'), stat(path)]).catch(
    (error: unknown) => {
      throw new OperatorError(
        'config',
        `clone.sql: ${messageOf(error)}`,
        `put that file on all hosts; ${stays}`,
      );
    },
  );
  // A file that is still being written must not pass for a task that has succeeded.
  if (sql.trim() === '')
    throw new OperatorError('config', `clone.sql: ${path} is empty`, `write the SQL into it; ${stays}`);
  return { sql, stamp: sha256(`${mtimeMs} ${sql}`) };
};

const lostServer = /^ERROR 20(02|06|13) |connection to server|server closed the connection/;

/** The clients also print the statement, and details that may quote a row. */
const errorIn = (result: RunResult): string =>
  result.stderr
    .split('\n')
    .findLast((line) => /^ERROR \d+|^psql:.*\b(ERROR|error):/.test(line))
    ?.replace(/^psql:<stdin>:(\d+):/, 'line $1:')
    .slice(0, 400) ?? complaint({ ...result, stdout: '' });

/** Throws at once if the file is missing, or has failed as it is. `attempt` changes with the option. */
export const openTask = async (
  path: string | undefined,
  { runtime }: Pick<Paths, 'runtime'>,
  attempt: { readonly service: string; readonly which: string },
): Promise<Task | undefined> => {
  if (path === undefined) return undefined;
  const note = join(runtime, `clone-task-${attempt.service}.json`);
  const failed = (because: unknown): OperatorError =>
    new OperatorError(
      'failed',
      `clone.sql: ${path} has failed: ${because}`,
      `correct the file, or touch it to run it again as it is; ${stays}`,
    );
  const last = parseJson((await readNote(note)) ?? '');
  const { stamp: present } = await read(path);
  if (isFields(last) && last['which'] === attempt.which && last['stamp'] === present)
    throw failed(last['because']);
  return {
    path,
    async run(client) {
      const { sql, stamp } = await read(path);
      // A transaction that the file leaves open would be rolled back without an error.
      const result = await client(`${sql}\n;\nCOMMIT;\n`);
      if (succeeded(result)) return;
      const because = errorIn(result);
      // A client or a server that was killed says nothing of the file.
      if (result.signal === null && !lostServer.test(because))
        await writeNote(note, { which: attempt.which, stamp, because });
      throw failed(because);
    },
  };
};
