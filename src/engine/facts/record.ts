/** Reads the role record, and completes it with the entries that have been confirmed since. */
import type { Clock } from '../../host/clock/port.ts';
import type { CallContext } from '../../model/call.ts';
import type { AgentConfig } from '../../model/config.ts';
import type { News } from '../../model/peer.ts';
import { lastKnown, type Reading } from '../../model/reading.ts';
import type { RoleRecord } from '../../model/roles.ts';
import type { RoleStore, StoreEntry } from '../../providers/role-store/port.ts';
import { isAboutEpoch } from './epoch-entries.ts';
import type { Memory } from './memory.ts';

export interface RecordPorts {
  readonly clock: Clock;
  /** The store below this incarnation's prefix. */
  readonly store: (incarnation: string) => RoleStore;
  readonly decode: (entries: readonly StoreEntry[]) => RoleRecord;
}

export class RecordReader {
  readonly #ports: RecordPorts;
  readonly #config: AgentConfig;
  readonly #memory: Pick<Memory, 'roles' | 'epochEntries'>;
  #lacksOwnEntry = false;

  constructor(ports: RecordPorts, config: AgentConfig, memory: Pick<Memory, 'roles' | 'epochEntries'>) {
    this.#ports = ports;
    this.#config = config;
    this.#memory = memory;
  }

  /** This agent has created an entry that only a new reading can show. */
  get lacksOwnEntry(): boolean {
    return this.#lacksOwnEntry;
  }

  /** Whether no reading has shown a confirmed entry yet. */
  isBehind(incarnation: string): boolean {
    const { lastGood } = this.#memory.roles;
    return lastGood !== undefined && this.complete(lastGood, incarnation) !== lastGood;
  }

  /** The request that the cache makes. */
  asking(incarnation: string): (ctx: CallContext) => Promise<RoleRecord> {
    return async (ctx) => {
      this.#lacksOwnEntry = false;
      const entries = await this.#ports.store(incarnation).list(ctx);
      this.#memory.epochEntries.seen(entries);
      return this.#ports.decode(entries);
    };
  }

  complete(reading: Reading<RoleRecord>, incarnation: string): Reading<RoleRecord> {
    const last = lastKnown(reading);
    if (last === undefined) return reading;
    const whole = this.#memory.epochEntries.complete(last, this.#ports.store(incarnation).lags === true);
    return reading.kind === 'known' ? whole : { ...reading, lastGood: whole };
  }

  /** For an entry that the store has confirmed to a step. */
  confirmed(entry: StoreEntry, incarnation: string): void {
    if (isAboutEpoch(entry.key)) {
      this.#take([entry], incarnation);
      return;
    }
    this.#lacksOwnEntry = true;
    this.#memory.roles.expire();
  }

  /** For the peers. */
  news(incarnation: string): NonNullable<News['record']> {
    const { roles, cluster } = this.#config;
    const store = [roles.provider, roles.path, cluster.name, incarnation].join(' ');
    return { store, entries: this.#memory.epochEntries.newest };
  }

  /** What a peer has from another store says nothing about this one. */
  hear(records: readonly NonNullable<News['record']>[], incarnation: string): void {
    const own = this.news(incarnation).store;
    for (const { store, entries } of records) if (store === own) this.#take(entries, incarnation);
  }

  #take(entries: readonly StoreEntry[], incarnation: string): void {
    const { clock, decode } = this.#ports;
    const { roles, epochEntries } = this.#memory;
    const known = roles.lastGood && lastKnown(this.complete(roles.lastGood, incarnation));
    if (known !== undefined) epochEntries.confirm(entries, known.value, decode, clock.now().mono);
  }
}
