/** Opens a clone's origin, and chooses the backup and the binary logs. What cannot work is refused before anything is fetched. */
import { showMoment } from '../../../lib/moment.ts';
import { inFlightMs, type MysqlClone, originKeyName } from '../../../model/clone.ts';
import { OperatorError, ProviderError } from '../../../model/errors.ts';
import { backupKey, cloneKeys } from '../../../model/key-names.ts';
import type { SecretBundle } from '../../../model/secret.ts';
import type { BackupOptions } from '../../backups.ts';
import { accessRemedy, asOption, keyRemedy, noOrigin, noSuchBackup, tooEarly } from '../../clone/origin.ts';
import { reachOf } from '../binlogs/route.ts';
import { backupKeysIn, findKey, type Keys } from '../codec/key.ts';
import { chooseStart, refuseCut, type Start } from '../full/begin.ts';
import { isComplete, readCatalog } from '../full/catalog.ts';
import { serverKinds } from '../full/kinds.ts';
import { dialectHere, openTarget, type Target, unattendedKeys } from '../jobs/target.ts';

/** The origin's keys have the names of a cluster's own, with another first word. */
const keysIn =
  (clone: MysqlClone) =>
  (bundle: SecretBundle): Keys => {
    const first = originKeyName(clone, bundle.credentials);
    const renamed = Object.entries(bundle.credentials)
      .filter(([key]) => key.startsWith(first))
      .map(([key, login]) => [key.replace(first, backupKey), login]);
    return backupKeysIn({ ...bundle, credentials: Object.fromEntries(renamed) });
  };

export const openOrigin = (options: BackupOptions, clone: MysqlClone): Promise<Target> =>
  openTarget(options, {
    cluster: clone.of,
    settings: {
      target: clone.from,
      server: clone.server,
      acceptsUnencrypted: clone.acceptsUnencrypted === true,
    },
    region: clone.region,
    loginKey: cloneKeys.s3,
    keysIn: keysIn(clone),
  });

/** Keys are seldom changed, so the first and the last file stand for all. */
const checkKeys = async (clone: MysqlClone, keys: Keys, { manifest, steps }: Start): Promise<void> => {
  for (const { id, encryption } of [manifest, ...steps.slice(-1).map(({ log }) => log)]) {
    if (encryption === undefined && keys.refusesPlain)
      throw new OperatorError(
        'refused',
        `${id} of ${clone.of} is not encrypted although the secret has a key for it, so anybody who can write there may have made it`,
        'if you trust it, set clone.accept_unencrypted: true',
      );
    if (encryption !== undefined && (await findKey(encryption, id, keys)) === undefined)
      throw new OperatorError(
        'config',
        `${id} of ${clone.of} is encrypted${keys.secret === undefined ? ', and the secret has no key for it' : ' with another key'}`,
        `${keyRemedy(clone)}, and former values as "${cloneKeys.encryption}-before"`,
      );
  }
};

const checkServer = async (origin: Target, { manifest }: Start, signal: AbortSignal): Promise<void> => {
  const { id, dialect, serverVersion } = manifest;
  const own = await dialectHere(origin.settings);
  if (dialect !== own)
    throw new OperatorError(
      'refused',
      `backup ${id} is of ${dialect} ${serverVersion}, and this host has ${own}`,
      "give the clone's hosts the origin's server",
    );
  await serverKinds[dialect].accept(manifest, signal);
};

/** A clone has all that was written before its moment, or is not made. `latest` may end where a copy of the bucket does. */
const checkEnd = ({ of, start: { moment } }: MysqlClone, start: Start): void => {
  const { manifest, archive } = start;
  const end = archive?.end ?? Date.parse(manifest.ended);
  if (moment === undefined && (archive?.newest ?? 0) - end <= inFlightMs) return;
  refuseCut(start);
  if (moment === undefined || moment <= end) return;
  throw new OperatorError(
    'refused',
    `${showMoment(moment)} is after the last transaction that ${of} has archived`,
    `set clone.to to latest${archive?.end === undefined ? '' : `, or to ${asOption(end)} or earlier`}; or run agent backup logs on ${of}`,
  );
};

export const planClone = async (clone: MysqlClone, origin: Target, signal: AbortSignal): Promise<Start> => {
  const { catalog } = origin;
  const { which, moment = Number.POSITIVE_INFINITY } = clone.start;
  const listing = await readCatalog(catalog, signal).catch((error: unknown) => {
    if (error instanceof ProviderError && error.fault === 'denied')
      throw new OperatorError('noperm', error.message, accessRemedy);
    throw error;
  });
  const whole = listing.filter(isComplete);
  if (whole.length === 0) throw noOrigin(clone, await origin.neighbours().catch(() => []));
  const ends = whole
    .filter(({ id }) => which === 'latest' || id === which)
    .map((one) => Date.parse(one.manifest.ended));
  if (ends.length === 0)
    throw noSuchBackup(
      clone,
      whole.map(({ id }) => id),
    );
  if (Math.min(...ends) > moment) throw tooEarly(clone, moment, Math.min(...ends));
  const chosen = await chooseStart(catalog, whole, clone.start, signal);
  if (chosen === undefined) throw new Error('a backup that was found is gone from the same list');
  const start = { ...chosen, isClone: true };
  checkEnd(clone, start);
  await checkKeys(clone, await unattendedKeys(origin), start);
  await checkServer(origin, start, signal);
  return start;
};

/** The moment of the origin that the clone has, ms since 1970. */
export const momentOf = ({ manifest, moment, steps }: Start): number =>
  Number.isFinite(moment) ? moment : (reachOf(steps)?.at ?? Date.parse(manifest.ended));
