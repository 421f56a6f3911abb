/** What this server has that the writer lacks (the rejoin rule in docs/roles.md). Pure. */
import type { Holder, RoleRecord } from '../../model/roles.ts';
import type { FindErrant } from '../../model/switchover.ts';
import type { Dialect } from './dialect/dialect.ts';
import type { DialectName } from './observed.ts';

export interface Errant {
  /** As `errant` of the dialect has it. */
  readonly gtid: string;
  /** For people. */
  readonly name: string;
}

type Names = Pick<Dialect, 'errant' | 'nameErrant'>;

/**
 * All of it: a server that receives nothing has no more than the writer told, unless that lost what it had made (a volume that was
 * restored, RESET MASTER).
 */
export const errantApart = (
  { errant, nameErrant }: Names,
  own: string,
  writers: string,
): readonly Errant[] | undefined =>
  errant(own, writers)?.map((gtid) => ({ gtid, name: nameErrant(gtid, own, writers) }));

/**
 * Without what the writer made itself: a replica that streams, directly or through another, has more of that than the
 * writer's agent told a while ago, and has it from nobody else. A writer that lost what it had made refuses the replica
 * that has it. Undefined when one of the texts cannot be read.
 */
export const errantBeside = (
  { errant, nameErrant, madeBy }: Names & Pick<Dialect, 'madeBy'>,
  record: RoleRecord | undefined,
  writer: Holder,
  own: string,
  writers: string,
): readonly Errant[] | undefined => {
  // Data that another instance has taken over keeps its server_id.
  const ids = (record?.serverIds ?? []).filter(({ holder }) => holder.server === writer.server);
  const serverIds = ids.map(({ serverId }) => serverId);
  const isMade = (gtid: string): boolean => madeBy(gtid, writer.server, serverIds);
  const beyond = errant(own, writers);
  // It has what it made, told or not.
  const has = [writers, ...(beyond ?? []).filter(isMade)].filter((text) => text !== '').join(',');
  return beyond?.filter((gtid) => !isMade(gtid)).map((gtid) => ({ gtid, name: nameErrant(gtid, own, has) }));
};

export const findErrant =
  (dialect: Dialect, record: RoleRecord | undefined): FindErrant =>
  (...told) =>
    errantBeside(dialect, record, ...told)?.map(({ name }) => name);

/** What shows one transaction of this server; binary logs are read in order. */
const showing: { readonly [name in DialectName]: (gtid: string) => string } = {
  mariadb: (gtid) => {
    const [domain, server, sequence] = gtid.split('-');
    return `mariadb-binlog --start-position=${domain}-${server}-${Number(sequence) - 1} --stop-position=${gtid}`;
  },
  mysql: (gtid) => `mysqlbinlog --include-gtids=${gtid}`,
};

/** `gtid`: one of them, as `errant` of the dialect has it. The names of the binary logs follow. */
export const showErrant = (dialect: DialectName, gtid: string): string =>
  `${showing[dialect](gtid)} -v --base64-output=decode-rows`;

export const remedyOf = (dialect: DialectName, datadir: string, gtid: string): string =>
  `look at them (${showErrant(dialect, gtid)} ${datadir}/binlog.[0-9]*), apply what matters on the writer, then let this server begin anew with the data of the others: agent rebuild`;
