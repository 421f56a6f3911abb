/** What a MariaDB or MySQL server shows of the stops that lie ahead. Pure. */
import type { Connections } from '../../common/forecast/verdicts.ts';
import type { DialectName } from '../observed.ts';

export interface OpenTransaction {
  readonly connection: number;
  readonly user: string;
  readonly isIdle: boolean;
  readonly seconds: number;
  /** How many it has changed. */
  readonly rows: number;
}

export interface Outlook {
  readonly dialect: DialectName;
  readonly isWritable: boolean;
  /** The global variables that can make a server refuse writes, as far as this one has them. */
  readonly variables: ReadonlyMap<string, string>;
  readonly connections: Connections;
  readonly undoLength: number;
  /** The oldest first. */
  readonly open: readonly OpenTransaction[];
  /** The XA transactions that are prepared, and have no connection. The server does not say which id has which age. */
  readonly prepared: {
    /** The oldest first. */
    readonly seconds: readonly number[];
    /** As SQL. Read only if one is old enough to be named. */
    readonly ids: readonly string[];
  };
}
