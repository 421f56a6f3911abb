/**
 * Lets `agent up` end its SQL sessions before it stops the servers, which log an error for each session that is still open.
 * The end of a service's passes is not enough, because some checks go on reading in the background.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Sql } from '../host/sql/port.ts';

export interface StoppableSql extends Sql {
  /** Refuses further queries, and waits at most `graceMs` for those that are running. */
  stop(graceMs: number): Promise<void>;
}

export const stoppableSql = (sql: Sql): StoppableSql => {
  const running = new Set<Promise<unknown>>();
  let isStopped = false;
  return {
    async query(...asked) {
      if (isStopped) throw new Error('agent up is stopping');
      const answer = sql.query(...asked);
      running.add(answer);
      return answer.finally(() => running.delete(answer));
    },
    async stop(graceMs) {
      isStopped = true;
      await Promise.race([Promise.allSettled(running), sleep(graceMs, undefined, { ref: false })]);
    },
  };
};
