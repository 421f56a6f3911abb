/** npm packs docs/ of the checkout itself. So this adds the former pages there before it packs, and `--remove` takes them away. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { addFormerPages, formerPages } from './former-pages.ts';

const docs = join(import.meta.dirname, '../docs');
if (process.argv.includes('--remove'))
  for (const former of Object.keys(formerPages)) rmSync(join(docs, former), { force: true });
else addFormerPages(docs);
