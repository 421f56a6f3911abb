/** Has the new version judge the live server's settings, and lists the defaults that change. */
import { join } from 'node:path';
import { runAsServer, type Work, writeAsServer } from '../../../backup/pgbackrest/tool.ts';
import { succeeded } from '../../../host/processes/failed.ts';
import type { PostgresSession } from '../../../host/sql/postgres-session.ts';
import type { ChangedDefault, Finding } from '../report.ts';
import type { Programs } from './programs.ts';

interface Setting {
  readonly name: string;
  readonly value: string;
}

export interface LiveSettings {
  /** What its files set, ALTER SYSTEM included. */
  readonly set: readonly Setting[];
  readonly defaults: readonly Setting[];
  readonly isLogical: boolean;
}

const defaultsOf = ({ ask }: PostgresSession): Promise<readonly Setting[]> =>
  ask(`SELECT lower(name) AS name, concat_ws(' ', boot_val, unit) AS value FROM pg_settings
    WHERE context <> 'internal' AND name !~ '_(directories|keyfile)$' ORDER BY 1`);

export const readSettings = async (live: PostgresSession): Promise<LiveSettings> => ({
  set: await live.ask(`SELECT DISTINCT ON (1) lower(name) AS name, setting AS value FROM pg_file_settings
    WHERE name <> 'primary_conninfo' ORDER BY 1, seqno DESC`),
  defaults: await defaultsOf(live),
  isLogical: (await live.value('SHOW wal_level')) === 'logical',
});

export const changedDefaults = async (
  { set, defaults }: LiveSettings,
  next: PostgresSession,
): Promise<readonly ChangedDefault[]> =>
  (await defaultsOf(next)).flatMap(({ name, value: to }) => {
    const from = defaults.find((one) => one.name === name)?.value ?? to;
    return from === to || set.some((one) => one.name === name) ? [] : [{ name, from, to }];
  });

const fileOf = (settings: readonly Setting[]): string =>
  settings
    .map(({ name, value }) => `${name} = '${value.replaceAll(/['\\]/g, '$&$&').replaceAll('\n', '\\n')}'\n`)
    .join('');

const notLogical: Finding = {
  kind: 'setting',
  severity: 'warning',
  subject: 'wal_level',
  because: 'the new cluster can follow this one only if it is logical',
  remedy: 'add wal_level: logical to the settings of this cluster, which restarts its servers',
};

/** `directory`: the new, empty data. It gets the extensions' settings. Returns also the libraries that its server can preload. */
export const judgeSettings = async (
  work: Work,
  { bin, prefix }: Programs,
  directory: string,
  { set, isLogical }: LiveSettings,
) => {
  const findings: Finding[] = isLogical ? [] : [notLogical];
  const file = join(directory, 'judged.conf');
  /** Asking for the size of the shared memory also loads the preloaded libraries. */
  const accepts = async (setting: Setting, subject: string, remedy: string): Promise<boolean> => {
    await writeAsServer(work, file, fileOf([setting]));
    const asked = setting.name === 'shared_preload_libraries' ? 'shared_memory_size' : 'port';
    const result = await runAsServer(
      work,
      [`${bin}/postgres`, '-D', directory, `--config-file=${file}`, '-C', asked],
      { prefix },
    );
    const because =
      /(?:LOG|FATAL): +(.*?)(?: in file .*)?$/m.exec(result.stderr)?.[1] ?? result.stderr.trim();
    if (!succeeded(result)) findings.push({ kind: 'setting', severity: 'error', subject, because, remedy });
    return succeeded(result);
  };
  const libraries: string[] = [];
  for (const { name, value } of set) {
    if (!name.endsWith('_preload_libraries')) {
      await accepts({ name, value }, name, "change it, or leave it out of the new cluster's settings");
      continue;
    }
    for (const library of value.match(/[^,\s]+/g) ?? []) {
      const alone = { name: 'shared_preload_libraries', value: library };
      const isLoaded = await accepts(alone, name, 'leave it out, or find its package for the new version');
      if (isLoaded && name === alone.name) libraries.push(library);
    }
  }
  await writeAsServer(
    work,
    join(directory, 'postgresql.auto.conf'),
    fileOf(set.filter(({ name }) => name.includes('.'))),
  );
  return { findings, libraries: libraries.join() };
};
