/** Derives the TLS mode that a cluster is to have from its options and its origin. Pure. */

import { rewoundNote } from '../../../cluster/reports/rewind.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { RoleRecord } from '../../../model/roles.ts';
import { changeOverOf, hasSafeDefaults } from '../../../protocol/record/change-over.ts';
import { factsOf, isAdopted, originOf } from '../../../protocol/terms/origin.ts';
import { type TlsMode, type TlsOption, tlsSettingsOf } from '../../common/tls-option.ts';
import { spellings, variableName } from '../settings/reserved.ts';

type Settings = { readonly [variable: string]: string | number | boolean };

interface Options {
  readonly tls?: TlsOption;
  readonly settings: Settings;
  readonly adopt: boolean;
  readonly clone?: object | undefined;
  readonly backup?: { readonly begin?: string } | undefined;
}

export const requireVariable = 'require_secure_transport';

/** The keys of `settings` by which the operator gives the server a certificate, or switches its TLS. */
export const certificateSettings = (settings: Settings): readonly string[] =>
  Object.keys(settings).filter((key) =>
    spellings(variableName(key)).some((name) => /^ssl(_(cert|key|ca|capath))?$/.test(name)),
  );

export const isRequiredBySettings = (settings: Settings): boolean =>
  Object.entries(settings).some(
    ([key, value]) =>
      variableName(key).replace(/^loose_/, '') === requireVariable && /^(on|true|1)$/i.test(String(value)),
  );

/** A server has only one certificate, and clients may pin it. MySQL makes one by itself, and keeps it with the data. */
export const mayBePinned = (
  dialect: string,
  server: { readonly hasOwnCertificate?: true } | undefined,
): boolean => dialect !== 'mariadb' || server === undefined || server.hasOwnCertificate === true;

/** `bringsData`: the cluster is to adopt or restore data, whose origin only the first claim tells. */
export const hasTlsByDefault = (record: RoleRecord, bringsData = false): boolean => {
  if (record.writers.length === 0) return !bringsData;
  if (isAdopted(record)) return (originOf(record)?.hadNoCertificate ?? changeOverOf(record)?.tls) === true;
  return hasSafeDefaults(record) || factsOf(record).hadTls;
};

/** Undefined if that depends on the record, and the record was never read. */
export const tlsModeOf = (
  { tls, settings, adopt, backup, clone }: Options,
  record: RoleRecord | undefined,
): TlsMode | undefined => {
  const on = isRequiredBySettings(settings) ? 'require' : 'on';
  const { mode } = tlsSettingsOf(tls);
  if (mode !== undefined) return mode === 'on' ? on : mode;
  if (certificateSettings(settings).length > 0) return 'off';
  return record && (hasTlsByDefault(record, adopt || (clone ?? backup?.begin) !== undefined) ? on : 'off');
};

/** The same from a host's facts. After a rewind, or on a member, an empty record does not mean a new cluster. */
export const tlsModeIn = (
  options: Options,
  { roles, state }: Pick<Facts, 'roles' | 'state'>,
  isMember = false,
): TlsMode | undefined => {
  const record = lastKnown(roles)?.value;
  const hasPast = isMember || rewoundNote().whole(state) !== undefined;
  return tlsModeOf(options, hasPast && record?.writers.length === 0 ? undefined : record);
};

export const tlsProblems = ({ tls, settings }: Options): readonly string[] =>
  (tlsSettingsOf(tls).mode ?? 'off') === 'off'
    ? []
    : certificateSettings(settings).map(
        (key) =>
          `settings.${key}: the option tls sets the server's certificate; remove this, and name your files in tls.certificates`,
      );
