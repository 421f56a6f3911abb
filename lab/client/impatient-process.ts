/** Writers as impatient.ts describes them, which cancel by a second connection. argv: JSON of `ImpatientPlan`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { drivers } from '../database/index.ts';
import type { ImpatientPlan } from './impatient.ts';

const { driver, host, user, password, first, writers, patienceMs } = JSON.parse(
  process.argv[2] ?? '',
) as ImpatientPlan;

const cancelling = {
  mysql: "SELECT CONCAT('KILL QUERY ', CONNECTION_ID())",
  postgresql: "SELECT format('SELECT pg_cancel_backend(%s)', pg_backend_pid())",
}[driver];

const connect = () => drivers[driver].connect({ to: { host }, user, password, timeoutMs: 30_000 });
let next = first;

const write = async (): Promise<void> => {
  const [own, second] = await Promise.all([connect(), connect()]);
  const [[cancel] = []] = await own.query(cancelling);
  for (let errors = 0; errors < 3; await sleep(100)) {
    const n = next++;
    const timer = setTimeout(() => {
      console.log(`cancel ${n}`);
      second.query(String(cancel)).catch(() => undefined);
    }, patienceMs);
    try {
      await own.query(`INSERT INTO client.numbers (n) VALUES (${n})`);
      console.log(`ok ${n}`);
      errors = 0;
    } catch {
      errors += 1;
    }
    clearTimeout(timer);
  }
  for (const one of [own, second]) one.destroy();
};

await Promise.all(Array.from({ length: writers }, write));
