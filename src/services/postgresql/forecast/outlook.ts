/** What a PostgreSQL server shows of the stops that lie ahead. Ages count transactions. Pure. */
import type { Limits } from '../../common/forecast/limits.ts';

export interface OpenTransaction {
  readonly pid: number;
  readonly user: string;
  readonly database: string;
  readonly isIdle: boolean;
  readonly seconds: number;
  /** Of its id or its snapshot; 0 without either. */
  readonly age: number;
}

export interface PreparedTransaction {
  readonly gid: string;
  readonly database: string;
  readonly seconds: number;
  readonly age: number;
}

export interface Database {
  readonly name: string;
  readonly allowsConnections: boolean;
  readonly xidAge: number;
  readonly multixactAge: number;
}

/** The table with the oldest unfrozen ids in its database. */
export interface OldTable {
  readonly schema: string;
  readonly name: string;
  readonly isTemporary: boolean;
  /** No other table has half its age. */
  readonly isAlone: boolean;
  /** The transactions whose locks keep VACUUM from it. */
  readonly lockedBy: { readonly pids: readonly number[]; readonly gids: readonly string[] };
}

export interface Outlook {
  readonly isWritable: boolean;
  /** A move has closed it to applications on purpose. */
  readonly isClosed: boolean;
  readonly readOnly: {
    /** The default for all databases, and its `source` in pg_settings. */
    readonly isOn: boolean;
    readonly source: string;
    /** By ALTER SYSTEM. */
    readonly isAltered: boolean;
    /** The databases that applications can use, with their own default. */
    readonly databases: readonly { readonly name: string; readonly isOn: boolean | null }[];
    /** The roles that have the default on in a database that they own. Other roles may be meant only to read. */
    readonly owners: readonly {
      readonly name: string;
      readonly database: string;
      readonly isInDatabase: boolean;
    }[];
    /** An application's role has the default off. */
    readonly hasExemptRole: boolean;
  };
  readonly connections: {
    readonly used: number;
    readonly limit: number;
    readonly largest: readonly {
      readonly user: string;
      readonly address: string | null;
      readonly count: number;
      readonly idle: number;
    }[];
  };
  /** The oldest by time, and those by age. */
  readonly open: readonly OpenTransaction[];
  readonly prepared: readonly PreparedTransaction[];
  readonly slots: readonly { readonly name: string; readonly pid: number | null; readonly age: number }[];
  /** The standbys that send feedback without a slot. */
  readonly standbys: readonly {
    readonly name: string;
    readonly address: string | null;
    readonly pid: number;
    readonly age: number;
  }[];
  /** Those with the oldest transaction id, and the oldest multixact id. */
  readonly oldest: { readonly xid: Database; readonly multixact: Database };
  /** The ages at which autovacuum is forced. */
  readonly freezeAges: { readonly xid: number; readonly multixact: number };
  /** The files in pg_multixact/members. */
  readonly memberSegments: number;
  /** Only while there is a forecast, and if its database could be read. */
  readonly table?: OldTable | undefined;
}

/** The server stops 3 million ids before they wrap around. */
const stopAge = 2 ** 31 - 1 - 3_000_000;
/** 2^32 members fill this many whole segments of 32 pages, less the one that the server keeps free. */
const mostMemberSegments = Math.floor(2 ** 32 / (32 * 1_636)) - 2;

export interface IdSpace {
  readonly kind: 'xid' | 'multixact' | 'members';
  readonly database: Database;
  /** 1 at the stop. */
  readonly share: number;
  /** The share up to which autovacuum lets it grow by design. */
  readonly normal: number;
}

export const idSpacesOf = ({ oldest, freezeAges, memberSegments }: Outlook): readonly IdSpace[] => [
  { kind: 'xid', database: oldest.xid, share: oldest.xid.xidAge / stopAge, normal: freezeAges.xid / stopAge },
  {
    kind: 'multixact',
    database: oldest.multixact,
    share: oldest.multixact.multixactAge / stopAge,
    normal: freezeAges.multixact / stopAge,
  },
  { kind: 'members', database: oldest.multixact, share: memberSegments / mostMemberSegments, normal: 0.5 },
];

/** How far past its normal share a space may be while autovacuum works on it. */
const allowance = 1.25;

/** The fullest space that deserves a forecast. */
export const endangeredSpace = (outlook: Outlook, { wraparound }: Limits): IdSpace | undefined =>
  idSpacesOf(outlook)
    .filter(
      ({ share, normal }) =>
        share >= Math.min(wraparound.near, Math.max(wraparound.ahead, normal * allowance)),
    )
    .toSorted((a, b) => b.share - a.share)[0];
