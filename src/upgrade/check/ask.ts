/** Questions to a server, and statements that it is expected to refuse. */
import { briefSyntaxError } from '../../backup/mysql/servers/upgrade.ts';
import type { Sql } from '../../host/sql/port.ts';

/** The numbers of all errors that a server sends to clients. */
const anyError = Array.from({ length: 9_000 }, (_, n) => 1_000 + n);
const noSuchTable = 1146;

export const askedAt = (sql: Sql, socket: string, signal: AbortSignal) => {
  const send = async (statements: readonly string[], harmless: readonly number[] = []) => {
    const texts = ["SET SESSION sql_mode = '', lock_wait_timeout = 60", ...statements].map((text) => [text]);
    return (await sql.query({ socket }, texts, { signal, deadlineMs: 3_600_000 }, harmless)).slice(1);
  };
  return {
    rows: async (question: string) => (await send([question]))[0] ?? [],
    /** For a table that only one kind of server has. */
    rowsIfAny: async (question: string) => (await send([question], [noSuchTable]))[0] ?? [],
    /** A statement that fails has no rows. */
    attempt: (statements: readonly string[]) => send(statements, anyError),
    /** The last statement's error, if it has one of these numbers. */
    refusal: async (statements: readonly string[], codes: readonly number[]): Promise<string | undefined> => {
      const { Code, Message } = (await send([...statements, 'SHOW ERRORS'], anyError)).at(-1)?.[0] ?? {};
      return codes.includes(Number(Code)) ? briefSyntaxError(String(Message)) : undefined;
    },
  };
};

export type Asked = ReturnType<typeof askedAt>;
