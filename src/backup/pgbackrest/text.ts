/** The text of `agent backup` and `agent restore` for PostgreSQL. */

import { columns } from '../../lib/columns.ts';
import { showMoment } from '../../lib/moment.ts';
import { showDuration, showSize } from '../../lib/quantity.ts';
import { shellWord } from '../../lib/shell.ts';
import { counted, type Style } from '../../lib/style.ts';
import { type BackupReport, rangesText, tableText, verifiedText } from '../report/backup.ts';

export const storedText = (report: BackupReport, now: number, style: Style): string => {
  const { backups, service, target, ranges = [], rangesUnknown } = report;
  if (backups.length === 0) return `no backup of ${service} in ${target}`;
  const rows = backups.map(
    ({ id, type = '', ended = '', dataBytes = 0, storedBytes = 0, encrypted, problem, givenUp, ...rest }) => [
      id,
      type,
      `${showDuration(Math.max(0, now - Date.parse(ended)))} old`,
      `${showSize(dataBytes)} in ${showSize(storedBytes)}`,
      encrypted ? 'encrypted' : 'not encrypted',
      ...verifiedText(rest, style),
      ...(givenUp ? ['its data was given up when the database was rewound'] : []),
      ...(problem === undefined ? [] : [style.bad(problem)]),
    ],
  );
  const none =
    rangesUnknown === undefined
      ? 'agent restore --to reaches no second yet: the archive has no commit after a backup'
      : `which seconds agent restore --to reaches is not known: ${rangesUnknown}`;
  return [...columns(rows), ...(ranges.length > 0 ? rangesText(ranges, style) : [none])].join('\n');
};

const untilText = ({ until }: BackupReport): readonly string[] =>
  until === undefined
    ? []
    : [`its WAL is replayed up to ${until.position} of ${showMoment(Date.parse(until.at))}`];

export const readText = (report: BackupReport, style: Style): string =>
  [
    ...report.backups.map(({ id }) => `backup ${id} restores: ${counted(report.tables ?? 0, 'table')} read`),
    ...untilText(report),
  ]
    .map((line) => style.good(line))
    .join('\n');

export const loadedText = (report: BackupReport, style: Style): string => {
  const { until: _, ...tables } = report;
  return [tableText(tables, style), ...untilText(report)].join('\n');
};

/** Includes the next commands to type, because nobody remembers them on the day they are needed. */
export const copyText = (report: BackupReport, style: Style): string => {
  const { backups, directory = '', start } = report;
  const as = `  runuser -u ${start?.user} --`;
  const path = shellWord(directory);
  const options = shellWord(`--config_file=${shellWord(`${directory}/apart.conf`)}`);
  return [
    ...backups.map(({ id }) => style.good(`backup ${id} is in ${directory}`)),
    ...untilText(report),
    'to start an isolated server on this data, dump a table and stop the server:',
    `${as} ${start?.program} start -D ${path} -l ${path}/apart.log -o ${options}`,
    `${as} pg_dump -h ${path} -p 5432 -t TABLE DATABASE > table.sql`,
    `${as} ${start?.program} stop -D ${path}`,
  ].join('\n');
};
