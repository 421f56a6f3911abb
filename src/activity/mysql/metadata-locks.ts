/** Who blocks whom by the metadata locks of MariaDB or MySQL. The servers list the locks, but not their conflicts. Pure. */

export interface MetadataLock {
  /** The session's id. */
  readonly owner: string;
  /** Such as TABLE, SCHEMA, GLOBAL or BACKUP. */
  readonly objectType: string;
  readonly schema: string;
  readonly name: string;
  readonly type: string;
  readonly isGranted: boolean;
}

const writes = ['SHARED_WRITE', 'SHARED_WRITE_LOW_PRIO'];

/** Each conflict stands once, under its stronger side. EXCLUSIVE conflicts with all. */
const excludes: { readonly [type: string]: readonly string[] } = {
  SHARED_UPGRADABLE: ['SHARED_UPGRADABLE'],
  SHARED_READ_ONLY: writes,
  SHARED_NO_WRITE: [...writes, 'SHARED_UPGRADABLE', 'SHARED_NO_WRITE'],
  SHARED_NO_READ_WRITE: [
    ...writes,
    ...['SHARED_READ', 'SHARED_UPGRADABLE', 'SHARED_READ_ONLY', 'SHARED_NO_WRITE', 'SHARED_NO_READ_WRITE'],
  ],
  // MySQL's global read lock, and its lock for backups.
  SHARED: ['INTENTION_EXCLUSIVE'],
};

/** MariaDB's global read lock, and the stages of a backup. The other locks on BACKUP are the writers'. */
const stopsWriters = (type: string): boolean => /^BACKUP_(FTWRL|FLUSH|WAIT_)/.test(type);

const outranks = (strong: string, weak: string): boolean =>
  strong === 'EXCLUSIVE' ||
  excludes[strong]?.includes(weak) === true ||
  (stopsWriters(strong) && weak.startsWith('BACKUP_') && !stopsWriters(weak));

const keyOf = ({ objectType, schema, name }: MetadataLock): string => `${objectType}\0${schema}\0${name}`;

/** A name that a client has chosen for a lock may be a value, such as an e-mail address. */
export const lockedThing = ({ objectType, schema, name }: MetadataLock): string => {
  if (['GLOBAL', 'COMMIT', 'BACKUP', 'BACKUP LOCK'].includes(objectType)) return 'a lock on all tables';
  if (['USER LEVEL LOCK', 'LOCKING SERVICE'].includes(objectType)) return 'a named lock';
  return `${objectType.toLowerCase()} ${[schema, name].filter(Boolean).join('.')}`;
};

/** A request that conflicts with no granted lock stands behind a stronger request, as readers do behind an ALTER TABLE. */
const blockersOf = (type: string, onObject: readonly MetadataLock[]): readonly string[] => {
  const holders = onObject.filter(
    (other) => other.isGranted && (outranks(other.type, type) || outranks(type, other.type)),
  );
  const ahead = onObject.filter(
    (other) => !other.isGranted && other.type !== type && outranks(other.type, type),
  );
  return [...new Set((holders.length > 0 ? holders : ahead).map(({ owner }) => owner))];
};

export interface MetadataWait {
  readonly lock: MetadataLock;
  /** It may have the waiter itself, which upgrades a lock of its own. */
  readonly blockers: readonly string[];
}

/** By the waiting session. Those that wait for the same are worked out once. */
export const metadataWaits = (locks: readonly MetadataLock[]): ReadonlyMap<string, MetadataWait> => {
  const waits = new Map<string, MetadataWait>();
  for (const onObject of Map.groupBy(locks, keyOf).values()) {
    const pending = onObject.filter(({ isGranted }) => !isGranted);
    for (const [type, queue] of Map.groupBy(pending, (lock) => lock.type)) {
      const blockers = blockersOf(type, onObject);
      for (const lock of queue) waits.set(lock.owner, { lock, blockers });
    }
  }
  return waits;
};
