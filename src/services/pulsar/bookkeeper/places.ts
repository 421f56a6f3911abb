/** The paths and unit names of a bookie, depending on the layout of its distribution. */
import type { StepOf } from '../../../model/step.ts';
import type { Names } from '../../common/desired-listens.ts';
import { type UnitPlaces, unitPlaces } from '../../common/places.ts';
import { type Distribution, distributionOf, type KeysIn } from '../java/places.ts';
import type { BookkeeperOptions } from './options.ts';

export const unit = unitPlaces('bookkeeper');
export const { unitName } = unit;

/** A unit that shares the bookie's environment and log directory. */
export const helperUnit = (task: string): UnitPlaces => ({
  ...unitPlaces(`bookkeeper-${task}`),
  environmentPath: unit.environmentPath,
  logDirectory: unit.logDirectory,
});

/** Runs while a bookie is drained, and copies its ledgers to the others. */
export const copyingUnit = helperUnit('copying');
/** Runs while the bookie of a lost host is decommissioned. */
export const lostUnit = helperUnit('lost');
/** Runs while the bookie's copies are verified. */
export const verifyingUnit = helperUnit('verifying');

export interface Places extends Distribution {
  readonly config: string;
}

/** Each file is where the distribution's own tools look for it. */
export const placesOf = (options: BookkeeperOptions): Places => {
  const distribution = distributionOf(options, 'bookkeeper');
  const file = options.layout === 'pulsar' ? 'bookkeeper.conf' : 'bk_server.conf';
  return { ...distribution, config: `${distribution.home}/conf/${file}` };
};

/** Where clients and the agent reach the bookie. */
export type Listens = Pick<BookkeeperOptions, 'port' | 'http_port' | 'http_bind'>;

export const listensNames: Names<Listens> = {
  port: 'bookiePort',
  http_port: 'httpServerPort',
  http_bind: 'httpServerHost',
};

/** A URL of the bookie's HTTP API. */
export const apiUrl = ({ http_bind, http_port }: Listens, path: string): string =>
  `http://${http_bind === '0.0.0.0' ? '127.0.0.1' : http_bind}:${http_port}/api/v1/${path}`;

export const apiCall = (id: string, listens: Listens, path: string, because: string): StepOf<'api.call'> => ({
  id,
  kind: 'api.call',
  method: 'PUT',
  url: apiUrl(listens, path),
  timeoutMs: 10_000,
  accept: [],
  because,
});

/** The bookie's directories. The first ledger directory carries its identity. */
export const volumesOf = ({ ledgers, journal }: BookkeeperOptions): readonly string[] => [
  ...ledgers,
  journal,
];

export const keysIn: KeysIn = {
  jar: 'bookkeeper-server',
  classes: [
    ...['Abstract', 'Client', 'Server'].map((kind) => `org/apache/bookkeeper/conf/${kind}Configuration`),
    ...['DbLedgerStorage', 'KeyValueStorageRocksDB'].map(
      (name) => `org/apache/bookkeeper/bookie/storage/ldb/${name}`,
    ),
  ],
};
