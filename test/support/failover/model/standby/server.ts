/** A server of a standby cluster: its mark, its table, its replication from the source, and the statements that change them. */
import type { ServerState } from '../../../../../src/services/mysql/observed.ts';
import { hasExactly, isLeading, setLead } from '../../../../../src/services/mysql/source/statements.ts';
import * as by from '../../../builders/mysql.ts';
import { replicating } from '../../../builders/mysql-stages.ts';
import type { Member } from '../commits/database.ts';

/** `server.open` is true while it is marked or writable. */
export interface StandbyState {
  isMarked: boolean;
  isWritable: boolean;
  link: 'none' | 'receives' | 'stopped';
  /** Received from the source and not applied, in order. */
  relay: string[];
  /** Only a broken rule drops the table without a transaction. */
  hasDropped: boolean;
}

export type Node = Member & { readonly standby: StandbyState };

export const isFromSource = (row: string): boolean => row.startsWith('source:');
export const isCutover = (row: string): boolean => row.includes(':cutover');

export const executedOf = ({ server }: Node): string => [...server.executed].join(',');

export const hasTable = ({ server, standby }: Node): boolean =>
  !standby.hasDropped && !server.executed.values().some(isCutover);

export const applierWaits = ({ db }: Node): boolean => db.waiting.some(({ row }) => isFromSource(row));

export const dialectNameOf = ({ db }: Node) => (db.dialect === 'mysql' ? 'mysql' : 'mariadb');

/** As `readServerState` would find it. No commit is seen to wait for long, so the statements have to hold by themselves. */
export const stateOf = (node: Node): ServerState => {
  const { isMarked, isWritable, link, relay } = node.standby;
  const receives = link === 'receives';
  const received = receives || relay.length > 0 ? 'pending' : 'applied';
  const channel = link !== 'none' && {
    link: replicating({ io: receives ? 'running' : 'stopped', received }),
  };
  const flags = { active: true, waitsForever: true, replica: false, acknowledges: false };
  return by.server(node.id, {
    readOnly: !node.server.open,
    executed: executedOf(node),
    semiSync: {
      ...{ ...flags, acks: 1, replicas: 1, unacknowledged: 0, relayMarks: [] },
      ...(applierWaits(node) && { applierWaits: true }),
    },
    ...(isMarked && { leads: true }),
    ...(hasTable(node) && { standby: { ownAccounts: true, takesWrites: isWritable, ...channel } }),
  });
};

/** A condition of `ensure`: terms that are joined by AND. */
export const holds = (node: Node, condition: string): boolean => {
  const name = dialectNameOf(node);
  return condition
    .replace(/EXISTS \(.*\)/, String(hasTable(node)))
    .replace(isLeading(name), String(node.standby.isMarked))
    .replace(hasExactly(name, executedOf(node)), 'true')
    .replace(/^REPLACE\(.*/, 'false')
    .split(' AND ')
    .every((term) => {
      if (!/^(NOT )?(true|false)$/.test(term)) throw new Error(`the model does not know ${condition}`);
      return term === 'true' || term === 'NOT false';
    });
};

const withoutEffect = /^(SET SESSION sql_mode|SET GLOBAL (offline_mode|super_read_only) = 0|STOP |CHANGE )/;

/** The statements that neither wait nor commit. */
export const change = (node: Node, statement: string): void => {
  const { standby } = node;
  if (statement.includes('IO_THREAD')) standby.link = standby.link === 'none' ? 'none' : 'stopped';
  else if (statement.startsWith('RESET')) Object.assign(standby, { link: 'none', relay: [] });
  else if (statement === 'SET GLOBAL read_only = 0') standby.isWritable = true;
  else if (statement === setLead(dialectNameOf(node), false)) standby.isMarked = false;
  else if (!withoutEffect.test(statement)) throw new Error(`the model does not know ${statement}`);
};
