/** The section `configuration`, which says where the rest of a cluster's configuration is stored. Pure. */

import * as z from 'zod';
import { splitBucket } from '../model/backup.ts';
import { parseStore } from '../model/stored-config.ts';
import { serviceNamesIn } from './merge.ts';
import { valueAt } from './path.ts';
import { parsed } from './values.ts';

const example = 'ssm:/hostkeel-config/orders';

export const storedSection = z
  .strictObject({
    store: parsed(
      'text',
      {
        wanted: `a parameter such as ${example}, or an object such as s3://company-config/orders.yaml`,
        description:
          'ssm:/NAME, or s3://BUCKET/KEY in a versioned bucket; whoever can write it is root on the hosts',
        example,
      },
      (value) => (typeof value === 'string' && parseStore(value) ? value : undefined),
    ).optional(),
    managed_by: z
      .enum(['terraform'])
      .optional()
      .describe('in the stored text: the tool that writes it, so that agent config apply refuses to'),
  })
  .transform(({ store }) => (store === undefined ? undefined : { store }))
  .optional()
  .describe('the one place from which all hosts read the rest of their configuration');

const backupBuckets = (config: unknown): readonly (string | undefined)[] =>
  serviceNamesIn(config).map(
    (name) => splitBucket(String(valueAt(config, ['services', name, 'options', 'backup', 'target'])))?.bucket,
  );

/** Why the configuration may not be stored where it says. Other clusters' hosts write beside this one's. */
export const storeObjection = (config: unknown): string | undefined => {
  const text = (...path: readonly string[]): string => String(valueAt(config, path) ?? '');
  const address = parseStore(text('configuration', 'store'));
  if (address === undefined) return undefined;
  if (text('roles', 'provider') === '') return 'it needs the section roles, where hosts record their trials';
  const harm = 'and whoever writes the configuration is root on all hosts';
  if (address.kind === 's3')
    return backupBuckets(config).includes(address.bucket)
      ? `hosts write backups to the bucket ${address.bucket}, ${harm}: use another bucket`
      : undefined;
  const name = text('cluster', 'name');
  const own = (text('roles', 'path') || '/hostkeel').replace(/\/+$/, '') || `/${name}`;
  const writable = ['/hostkeel', own].find((path) => address.name.startsWith(`${path}/`));
  return writable && `hosts write below ${writable}, ${harm}: use ssm:/hostkeel-config/${name}`;
};
