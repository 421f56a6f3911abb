/** Writes numbered rows to whichever server takes them, as an application would, and notes which were acknowledged. */

import type { Clock } from '../../host/clock/port.ts';
import type { Sql, SqlTls } from '../../host/sql/port.ts';
import { repeat } from '../../lib/poll.ts';
import { ledgerSqlOf } from '../../model/drill-ledger.ts';
import type { WireProtocol } from '../../model/replicated.ts';
import type { Credential, Text } from '../../model/secret.ts';
import type { Acknowledged } from '../../operations/drill/ledger.ts';

export interface LedgerDeps {
  readonly clock: Clock;
  readonly sql: Sql;
  readonly addresses: readonly string[];
  readonly protocol?: WireProtocol | undefined;
  readonly port: number;
  readonly credential: Credential;
  readonly tls?: SqlTls | undefined;
}

/** Between two rows, ms. */
const betweenMs = 50;
/** After this, a row is in doubt and the next server is tried; ms. */
const writeMs = 2_000;

export class Ledger {
  readonly rows: Acknowledged[] = [];
  /** Rows that were refused, or got no answer. */
  failed = 0;
  readonly #deps: LedgerDeps;
  /** Which of the addresses took the last row, or is tried next. */
  #index = 0;

  constructor(deps: LedgerDeps) {
    this.#deps = deps;
  }

  /** Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, addresses, protocol } = this.#deps;
    let n = 0;
    await repeat({ everyMs: betweenMs, signal, clock }, async () => {
      n += 1;
      const by = addresses[this.#index] ?? '';
      try {
        await this.ask(ledgerSqlOf(protocol).write(n));
        this.rows.push({ n, by, at: clock.now().wall });
      } catch {
        this.failed += 1;
        this.#index = (this.#index + 1) % addresses.length;
      }
    });
  }

  /** Asks the server that took the last row. */
  ask(statements: readonly Text[], deadlineMs = writeMs): ReturnType<Sql['query']> {
    const { sql, addresses, port, credential, tls, protocol } = this.#deps;
    const endpoint = { host: addresses[this.#index] ?? '', port, credential, tls, protocol };
    return sql.query(endpoint, statements, { signal: AbortSignal.timeout(deadlineMs), deadlineMs });
  }
}
