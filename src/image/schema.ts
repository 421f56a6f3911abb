/** The image specification's shape and defaults. */
import * as z from 'zod';
import { absolutePath, name, parsed, text } from '../config/values.ts';
import { findingKinds, type ImageSpec, specPath } from '../model/image.ts';

const octal = parsed(
  'text or number',
  { wanted: "permissions in quotes, such as '0755'", example: '0755' },
  (value) =>
    typeof value === 'string' && /^0?[0-7]{3,4}$/.test(value) ? Number.parseInt(value, 8) : undefined,
);

const account = (what: string) =>
  parsed(
    'text',
    { wanted: `${what} of lower case letters, digits, "_" and "-"`, example: 'root', isName: true },
    (value) => (typeof value === 'string' && /^[a-z_][a-z0-9_-]{0,31}$/.test(value) ? value : undefined),
  );

const sha256 = parsed(
  'text',
  { wanted: 'a sha256 of 64 hexadecimal digits', example: 'a'.repeat(64) },
  (value) => (typeof value === 'string' && /^[0-9a-f]{64}$/.test(value) ? value : undefined),
);

const url = parsed(
  'text',
  { wanted: 'an https, http or file URL', example: 'https://example.com/x' },
  (value) => (/^(https?|file):$/.test(URL.parse(String(value))?.protocol ?? '') ? String(value) : undefined),
).refine((value) => URL.parse(value)?.username === '' && URL.parse(value)?.password === '', {
  error: `has a login, which everybody on each host could read in ${specPath}: use a URL that needs no login`,
});

const unit = parsed(
  'text',
  { wanted: 'a unit with its suffix, such as a.service', example: 'a.service' },
  (value) =>
    typeof value === 'string' && /^[\w:.\\@-]+\.(service|socket|timer|path|target|mount)$/.test(value)
      ? value
      : undefined,
);

const place = {
  path: absolutePath('where it is'),
  owner: account('a user').prefault('root').describe('the user that owns it'),
  group: account('a group').optional().describe('its group; absent: named like the owner'),
};

const placed = <T extends { readonly owner: string; readonly group?: string | undefined }>(value: T) => ({
  ...value,
  group: value.group ?? value.owner,
});

const directory = z.strictObject({ ...place, mode: octal.prefault('0755') }).transform(placed);

const file = z
  .strictObject({
    ...place,
    mode: octal.prefault('0644'),
    content: z.string().describe('the text of the file'),
  })
  .transform(placed);

const packageSpec = z
  .strictObject({
    name: text('the name of a package'),
    version: text('the package version; a trailing * matches any suffix'),
    url: url.optional().describe('URL of the package file, if no repository of the host has it'),
    sha256: sha256.optional().describe('SHA-256 of the file at the URL'),
  })
  .refine((p) => (p.url === undefined) === (p.sha256 === undefined), {
    error: 'url and sha256 belong together: repositories sign their packages, a URL does not',
  });

const kernel = z
  .strictObject({
    sysctl: z
      .record(
        z.string().regex(/^[a-z][\w.-]*$/, 'the name of a setting, such as vm.swappiness'),
        z.union([z.string(), z.number()]),
      )
      .prefault({})
      .describe('kernel parameters by name'),
    transparent_hugepages: z
      .enum(['always', 'madvise', 'never'])
      .optional()
      .describe('the mode of transparent huge pages'),
    open_files: z
      .int()
      .min(1024)
      .max(1_048_576)
      .optional()
      .describe('default limit of open files for every service'),
    noatime: z
      .array(absolutePath('a volume of its own'))
      .prefault([])
      .describe('volumes to remount with noatime'),
  })
  .transform(({ sysctl, transparent_hugepages, open_files, noatime }) => ({
    sysctl: Object.fromEntries(Object.entries(sysctl).map(([key, value]) => [key, String(value)])),
    ...(transparent_hugepages === undefined ? {} : { hugepages: transparent_hugepages }),
    ...(open_files === undefined ? {} : { openFiles: open_files }),
    noatime,
  }));

const units = z.strictObject({
  enabled: z.array(unit).prefault([]).describe('units that start at boot'),
  disabled: z.array(unit).prefault([]).describe('data services: only the agent starts them'),
});

const written = z.strictObject({
  image: name('the name of the image'),
  tags: z
    .strictObject({
      server: text('the series of the server, such as postgresql-17, or none'),
      collation: text('the libraries by which it sorts text, such as glibc-2.41 icu-76, or none'),
    })
    .optional()
    .describe('the values that Packer tags the image with, once `agent image tags` has confirmed them'),
  packages: z.array(packageSpec).prefault([]).describe('packages to install'),
  archives: z
    .array(z.strictObject({ url, sha256, path: absolutePath('where it is unpacked') }))
    .prefault([])
    .describe('archives to unpack, without their top directory'),
  users: z
    .array(z.strictObject({ name: account('a system user'), home: absolutePath('its home') }))
    .prefault([])
    .describe('system users to create'),
  directories: z.array(directory).prefault([]).describe('directories to create'),
  data: z
    .array(directory)
    .prefault([])
    .describe('data directories, which must exist and be empty in the image'),
  files: z.array(file).prefault([]).describe('files to write'),
  accepted: z
    .array(absolutePath('a file of a package'))
    .prefault([])
    .describe('package files that were changed on purpose, for example by a hardened source image'),
  accepted_findings: z
    .array(z.strictObject({ path: absolutePath('the file'), kind: z.enum(findingKinds) }))
    .prefault([])
    .describe('false positives: files that only look like a secret or like server data'),
  units: units.prefault({}).describe('systemd units to enable or disable'),
  kernel: kernel.prefault({}).describe('kernel settings, applied at each boot'),
});

export const imageSchema = written.transform(({ accepted_findings, tags: _forPacker, ...rest }) => ({
  ...rest,
  acceptedFindings: accepted_findings,
})) satisfies z.ZodType<ImageSpec>;
