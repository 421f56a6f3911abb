/**
 * Reads the TLS that Orchestrator is to have, and what its process has loaded. Orchestrator follows the files of this host's
 * database server, which change only when all members are ready for it.
 */
import type { BaseFacts, ProfileInput } from '../../engine/profile/profile.ts';
import type { Files } from '../../host/files/port.ts';
import { isFields, parseJson } from '../../lib/json.ts';
import { authoritiesIn, type Certificate, certificateOf, namesIn } from '../../tls/certificates.ts';
import { secretFor } from '../../tls/keys.ts';
import { type TlsMode, tlsSettingsOf } from '../common/tls-option.ts';
import { type MysqlOptions, optionsSchema } from '../mysql/options.ts';
import { readVerification } from '../mysql/tls/client.ts';
import { tlsModeIn } from '../mysql/tls/mode.ts';
import { tlsPaths } from '../mysql/tls/paths.ts';
import { loadedCopy, paths } from './paths.ts';

interface Material {
  /** PEM. */
  readonly authorities: string;
  /** Their ids. */
  readonly trusts: readonly string[];
  readonly certificate: Certificate;
  /** The certificate is good for logging in, too. */
  readonly isClient: boolean;
  /** Of a certificate that the agents have issued. The host's address is the first. */
  readonly names?: readonly string[];
}

export interface Tls extends Material {
  /** All members' certificates name their addresses. Otherwise Orchestrator cannot verify them. */
  readonly verifies: boolean;
  /** It logs in to the servers only with TLS. */
  readonly logins: boolean;
}

export interface ObservedTls {
  /** Undefined while it depends on a record that was never read. */
  readonly mode: TlsMode | undefined;
  readonly wanted: Tls | undefined;
  /** Undefined if no process runs, or it runs without TLS. */
  readonly loaded: Tls | undefined;
  /** The settings file has the logins with TLS already. */
  readonly hasLogins: boolean;
  /** The file by which the agent verifies other hosts' APIs. */
  readonly authorityFile: string;
  /** Why the wanted files are not known. */
  readonly problem?: string;
}

type Config = ProfileInput<unknown>['config'];
const serverOptions = new WeakMap<Config, MysqlOptions | undefined>();

export const serverOptionsOf = (config: Config): MysqlOptions | undefined =>
  serverOptions.getOrInsertComputed(config, () => {
    const service = Object.values(config.services).find(({ profile }) => profile === 'mysql');
    return service && optionsSchema.safeParse(service.options).data;
  });

const parseMaterial = (authorities: string, pair: string): Material | undefined => {
  const key = { name: paths.certificate, text: secretFor(paths.certificate, pair) };
  const given = { authority: { name: paths.authority, text: authorities }, certificate: key, key };
  const certificate = certificateOf(given);
  if (typeof certificate === 'string') return undefined;
  // A mere change of order must not restart Orchestrator.
  const sorted = authoritiesIn(authorities).toSorted((a, b) => (a.id < b.id ? -1 : 1));
  return {
    authorities: sorted.map(({ pem }) => pem).join(''),
    trusts: sorted.map(({ id }) => id),
    certificate,
    isClient: typeof certificateOf({ ...given, asClient: true }) !== 'string',
    ...(sorted.some(({ id, isOwn }) => isOwn && id === certificate.id) && {
      names: namesIn(certificate.chain),
    }),
  };
};

/** The server's certificate names the routers, and so changes with the members. That must not restart Orchestrator. */
const isStillGood = (own: Material, ofServer: Material, configured: readonly string[]): boolean => {
  const essence = ({ trusts, certificate: { id, valid }, names }: Material) =>
    [trusts, id, valid, names?.[0]].join();
  const { names } = own;
  return (
    names !== undefined &&
    essence(own) === essence(ofServer) &&
    configured.every((name) => names.includes(name))
  );
};

/** By the certificate's path. Every pass reads the same texts, and parsing them verifies signatures. */
const parsed = new Map<string, { readonly text: string; readonly material: Material | undefined }>();

type Reader = Pick<Files, 'read' | 'text'>;

const textOf = async (files: Reader, path: string): Promise<string> =>
  (await files.text(path).catch(() => undefined)) ?? '';

const readMaterial = async (files: Reader, authority: string, certificate: string) => {
  const texts = await Promise.all([textOf(files, authority), textOf(files, certificate)]);
  const text = texts.join('\0');
  if (parsed.get(certificate)?.text !== text)
    parsed.set(certificate, { text, material: parseMaterial(...texts) });
  return parsed.get(certificate)?.material;
};

/** Undefined for settings without TLS. */
const readSwitches = async (files: Reader, path: string) => {
  const settings = parseJson(await textOf(files, path));
  if (!isFields(settings) || settings['UseSSL'] !== true) return undefined;
  return {
    verifies: settings['SSLSkipVerify'] !== true,
    logins: settings['MySQLTopologyUseMutualTLS'] === true,
  };
};

/** Undefined in a cluster that has no TLS, and is not to get it. Never throws. */
export const observeTls = async (
  config: Config,
  base: Pick<BaseFacts, 'roles' | 'state'>,
  files: Reader,
): Promise<ObservedTls | undefined> => {
  const servers = serverOptionsOf(config);
  const mode = servers === undefined ? 'off' : tlsModeIn(servers, base);
  const [word, written, started] = await Promise.all([
    readVerification(files).catch(() => undefined),
    readSwitches(files, paths.config),
    readSwitches(files, loadedCopy(paths.config)),
  ]);
  if (mode === 'off' && (word ?? written ?? started) === undefined) return undefined;
  // A file that is missing or unreadable turns nothing off.
  const kept = mode === 'off' ? undefined : written;
  const switches =
    word === undefined || word === 'none'
      ? kept && { ...kept, logins: kept.logins && word === undefined }
      : { verifies: word === 'identity', logins: true };
  const [ofServer, own, ofProcess] = await Promise.all([
    readMaterial(files, tlsPaths.authority, tlsPaths.server),
    readMaterial(files, paths.authority, paths.certificate),
    started && readMaterial(files, loadedCopy(paths.authority), loadedCopy(paths.certificate)),
  ]);
  const material =
    ofServer === undefined || (own && isStillGood(own, ofServer, tlsSettingsOf(servers?.tls).names))
      ? own
      : ofServer;
  return {
    mode,
    wanted: switches && material && { ...material, ...switches },
    // A reload switches the logins, but a key that has left the file keeps its value.
    loaded: started && ofProcess && { ...ofProcess, ...started, logins: written?.logins ?? true },
    hasLogins: written?.logins === true,
    authorityFile: ofServer === undefined ? paths.authority : tlsPaths.authority,
    ...(switches &&
      !material && { problem: `${tlsPaths.server} has no key and certificate of ${tlsPaths.authority}` }),
  };
};
