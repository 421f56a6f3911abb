/** The manifest stored next to a backup's data. It is written last: data without a manifest is not a backup. */
import * as z from 'zod';
import { parseJson } from '../../../lib/json.ts';
import { sha256 } from '../../../lib/sha256.ts';
import { type Signature, signatureIn, signedText } from '../codec/signature.ts';
import { type ServerSettings, serverSettingsSchema } from '../servers/server-settings.ts';

const hex = (digits: number) => z.string().regex(new RegExp(`^[0-9a-f]{${digits}}$`));

const volume = z.object({
  name: z.string().regex(/^data\.\d{5}$/),
  bytes: z.int().min(0),
  sha256: hex(64),
});

/** How the data of a backup or a binary log is stored. */
export const packing = {
  compression: z.literal('zstd'),
  encryption: z.object({ cipher: z.literal('aes-256-gcm'), salt: hex(32), check: hex(16) }).optional(),
  volumes: z.array(volume).min(1),
};

/** Later releases may add keys. An incompatible format gets a new `v`. */
const schema = z.object({
  v: z.literal(1),
  id: z.string(),
  cluster: z.string(),
  incarnation: z.string(),
  /** The instance that it was made on. */
  host: z.string(),
  dialect: z.enum(['mariadb', 'mysql']),
  serverVersion: z.string(),
  /** The GTID position of the data, in the form that a replica is given. */
  position: z.string(),
  /** gtid_binlog_state or gtid_executed before the backup began. */
  stateBefore: z.string(),
  /** The server's lower_case_table_names. With another value, its statements would not find their tables. */
  nameCase: z.int().min(0).max(2).optional(),
  /** What its data depends on. */
  server: serverSettingsSchema.optional(),
  /** How many tables of each engine it has at least. Absent if tables were dropped or altered meanwhile. */
  tables: z.record(z.string(), z.int()).optional(),
  /** Whether the server was the primary (writable). */
  fromWriter: z.boolean(),
  began: z.iso.datetime(),
  ended: z.iso.datetime(),
  /** When its last volume was stored, by the target's clock. A copy of the target keeps it, unlike the times of the files. */
  stored: z.iso.datetime().optional(),
  /** Uncompressed size: the space that a restore needs. */
  dataBytes: z.int().min(0),
  tool: z.string(),
  ...packing,
});

/** The first manifests have no `server`, and record only one setting. MySQL's data has that in its own option file. */
const migrated = schema.transform(({ server, ...manifest }) => {
  const { dialect, nameCase = 0 } = manifest;
  const variables = dialect === 'mariadb' ? { lower_case_table_names: String(nameCase) } : {};
  const only: ServerSettings = { variables, plugins: [] };
  return { ...manifest, server: server ?? only };
});

export type Manifest = z.output<typeof migrated> & { readonly signature?: Signature };
export type DialectName = Manifest['dialect'];
export type Volume = z.output<typeof volume>;

/** One incarnation of a cluster. A new group may reuse the cluster's name, and so its folder, and start with no data. */
export type IncarnationId = Pick<Manifest, 'cluster' | 'incarnation'>;

export const belongsToIncarnation = (manifest: Manifest, { cluster, incarnation }: IncarnationId): boolean =>
  manifest.cluster === cluster && manifest.incarnation === incarnation;

/** A short hash for folder names: an incarnation can be any text, and may be long. */
export const incarnationHash = ({ incarnation }: Pick<IncarnationId, 'incarnation'>): string =>
  sha256(incarnation).slice(0, 8);

export const showIncarnationId = ({ cluster, incarnation }: IncarnationId): string =>
  `${cluster}, incarnation ${incarnation}`;

export const manifestName = 'manifest.json';

/** `key`: that of the backup's data, if it is encrypted. */
export const encodeManifest = ({ signature: _, ...manifest }: Manifest, key?: Buffer): string =>
  signedText(manifest, key);

/** Returns the manifest, or a text that says what is wrong: the file may be from a later release or another program. */
export const decodeManifest = (text: string, id: string): Manifest | string => {
  const json = parseJson(text);
  const parsed = migrated.safeParse(json);
  if (!parsed.success) {
    const [issue] = parsed.error.issues;
    return `${manifestName} is damaged or from a later release (${issue?.path.join('.') || 'no JSON object'})`;
  }
  return parsed.data.id === id
    ? { ...parsed.data, ...signatureIn(json) }
    : `${manifestName} belongs to backup ${parsed.data.id}`;
};

export const storedBytes = ({ volumes }: Manifest): number => volumes.reduce((sum, v) => sum + v.bytes, 0);
