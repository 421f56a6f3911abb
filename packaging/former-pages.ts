/** Pages that have moved since a release named them in a unit, a message or an example. Packages keep a copy at each former path. */
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';

/** Former path and present path, both below docs/. */
export const formerPages: { readonly [former: string]: string } = {
  'adopting.md': 'mysql/adopting.md',
  // The backup units still name it: a changed comment would change their files on every host.
  'backups.md': 'mysql/backups.md',
  'mysql.md': 'mysql/servers.md',
  'orchestrator.md': 'mysql/orchestrator.md',
  'postgresql-backups.md': 'postgresql/backups.md',
  'postgresql-cluster.md': 'postgresql/cluster.md',
  'procfile.md': 'services/procfile.md',
  'pulsar-security.md': 'pulsar/security.md',
  'roles.md': 'internals/protocol.md',
  'source.md': 'mysql/source.md',
  'start-pulsar.md': 'pulsar/start.md',
  'start.md': 'mysql/start.md',
  'tls.md': 'mysql/tls.md',
  'upgrades.md': 'mysql/upgrades.md',
};

/** The path in a link to another file. */
const linkedPath = /(?<=\]\()(?!https?:)[^)#]+/g;

/** Writes the copies into a package's `docs`. They are not symbolic links, because a page's own links depend on its folder. */
export const addFormerPages = (docs: string): void => {
  for (const [former, present] of Object.entries(formerPages)) {
    const fromFormer = (path: string): string => relative(dirname(former), path);
    const text = readFileSync(join(docs, present), 'utf8').replaceAll(linkedPath, (path) =>
      fromFormer(join(dirname(present), path)),
    );
    const note = `This is a copy of [${present}](${fromFormer(present)}).`;
    writeFileSync(join(docs, former), `${note}\n\n${text}`, { mode: 0o644 });
  }
};
