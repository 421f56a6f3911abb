/** What stands in a data directory to tell whose it is. Pure. */
import type { Fields } from '../../lib/json.ts';
import { copyDirectory } from '../../model/copy.ts';
import { markerReader, type Parsed } from '../common/marker-file.ts';

/** The marker: it exists only where the data is complete and ours; a unit condition lets no mysqld start without it. */
export interface Marker {
  readonly v: 1;
  readonly cluster: string;
  readonly incarnation: string;
  readonly dialect: 'mariadb' | 'mysql';
  /** MySQL: server_uuid. MariaDB: made by the agent, because its server has none that stays. */
  readonly server: string;
  /** The data was there before the agent, or before the cluster. */
  readonly adopted: boolean;
  /** Of which backup it is, and up to where that goes. */
  readonly restored?: string;
  /** A backup was looked for, and none was ever made: the cluster may begin with this empty server. */
  readonly unpreceded?: true;
  /** Allocated in the role store, kept with the data, never used for other data. */
  readonly serverId?: number;
  /** The role of this server is decided: from now on it may listen to the network. */
  readonly decided: boolean;
}

/** What an interrupted initialisation goes on from. */
export interface InitRecord {
  readonly v: 1;
  /**
   * `making`: the scratch directory is of no use yet; `copying`: a unit fills it with a copy of another server's data; `joining`:
   * with a backup of this living cluster, which is compared with the writer before it counts; `moving`: it is complete, its entries
   * are being moved up. `aside`: what stands there is given up, and moved into `kept`. An agent that does not know a phase touches
   * nothing.
   */
  readonly phase: 'making' | 'copying' | 'joining' | 'moving' | 'aside';
  readonly server: string;
  /** Only `aside`: the name of a directory in `keptFolder`. */
  readonly kept?: string;
  /** Only `aside`: it is removed before anything comes in its place. */
  readonly discards?: true;
  /** The copy is one of a backup; once it is complete, which one that was. */
  readonly restored?: string;
  /** As the marker has it. */
  readonly unpreceded?: true;
}

export const names = {
  marker: '.hostkeel.json',
  init: '.hostkeel-init.json',
  scratch: copyDirectory,
  /** Room that is given back on a full disk: removing binary logs takes some. */
  spare: '.hostkeel-spare',
} as const;

/**
 * Where data goes that was given up: inside of the data directory, which may be a mount point. Servers, backups and every version
 * of the agent pass over this name, and only root may look into it.
 */
export const keptFolder = 'lost+found';

const keptShape = /^hostkeel-\d{8}T\d{6}Z$/;

/** `at`: ms since the epoch. */
export const keptName = (at: number): string =>
  `hostkeel-${new Date(at).toISOString().replaceAll(/[-:]|\.\d+/g, '')}`;

export const keptPath = (datadir: string, name: string): string => `${datadir}/${keptFolder}/${name}`;

export const isKept = (name: string): boolean => keptShape.test(name);

const isText = (value: unknown): value is string => typeof value === 'string' && value !== '';

const isMarker = (f: Fields): boolean =>
  isText(f.cluster) &&
  isText(f.incarnation) &&
  (f.dialect === 'mariadb' || f.dialect === 'mysql') &&
  isText(f.server) &&
  typeof f.adopted === 'boolean' &&
  typeof f.decided === 'boolean' &&
  (f.restored === undefined || typeof f.restored === 'string') &&
  (f.serverId === undefined || Number.isSafeInteger(f.serverId));

const isInit = (f: Fields): boolean =>
  isText(f.server) &&
  (f.restored === undefined || typeof f.restored === 'string') &&
  (f.phase === 'aside'
    ? isText(f.kept) && isKept(f.kept)
    : ['making', 'copying', 'joining', 'moving'].includes(String(f.phase)));

/** A unit fills the scratch directory. */
export const isFetched = (init: Parsed<InitRecord>): boolean =>
  init.kind === 'ok' && (init.value.phase === 'copying' || init.value.phase === 'joining');

export const parseMarker = markerReader<Marker>(isMarker);
export const parseInit = markerReader<InitRecord>(isInit);

export const encodeMarker = (value: Marker | InitRecord): string => `${JSON.stringify(value, null, 2)}\n`;
