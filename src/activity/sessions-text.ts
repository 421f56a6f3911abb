/** The text of `agent sessions`. Pure. */
import { columns } from '../lib/columns.ts';
import { showDuration } from '../lib/quantity.ts';
import { counted, type Style } from '../lib/style.ts';
import { ageOf, type Session } from './sessions.ts';
import type { SessionsReport, ShownSession } from './sessions-report.ts';

/** Clients choose these texts. They stay on one line, and can neither control the terminal nor turn the direction of writing. */
export const shown = (text = '', most = 40): string => {
  const letters = [
    ...text
      .replaceAll(/\s+/g, ' ')
      .replaceAll(/[\p{Cc}\p{Bidi_Control}]/gu, '?')
      .trim(),
  ];
  return letters.length > most ? `${letters.slice(0, most - 1).join('')}…` : letters.join('');
};

const headline = ({ host = 'This host', counts }: SessionsReport): string => {
  const parts = [
    [counts.active, 'active'],
    [counts.waitingForLock, 'waiting for a lock'],
    [counts.waitingForReplica, 'waiting for a replica'],
    [counts.idleInTransaction, 'idle in a transaction'],
    [counts.idle, 'idle'],
  ] as const;
  const states = parts.flatMap(([count, words]) => (count === 0 ? [] : `${count} ${words}`)).join(', ');
  const prepared =
    counts.prepared === 0 ? '' : ` It has ${counted(counts.prepared, 'prepared transaction')}.`;
  return `${host} has ${counts.connections} of ${counts.maxConnections} connections${states && `: ${states}`}.${prepared}`;
};

const doing = ({ state, wait }: Session): string => {
  if (wait?.kind === 'replica') return 'waits for a replica';
  if (wait?.kind === 'lock') return `waits for ${shown(wait.on, 60)}`;
  return wait === undefined || state !== 'active' ? state : `active (${shown(wait.on)})`;
};

const who = ({ kind, user, application }: Session): string =>
  kind === 'server' ? `(${shown(application)})` : shown(user);

/** Deeper levels of a chain are not indented further. */
const deepest = 6;

const cellsOf = (session: ShownSession, width: number): readonly string[] => {
  const { id, depth = 0, isBlockerGuessed, stateMs, transactionMs } = session;
  const branch =
    depth === 0 ? '' : `${'  '.repeat(Math.min(depth, deepest) - 1)}${isBlockerGuessed ? '? ' : '└ '}`;
  const times = [stateMs, transactionMs].map((ms) => (ms === undefined ? '' : showDuration(ms)));
  const place = [who(session), shown(session.database), shown(session.client)];
  return [
    branch + id,
    ...place,
    ...times,
    doing(session),
    shown(session.statement ?? session.rollback, width),
  ];
};

const headings = ['SESSION', 'USER', 'DATABASE', 'CLIENT', 'FOR', 'TRANSACTION', 'STATE', 'STATEMENT'];

const table = (heads: readonly string[], rows: readonly (readonly string[])[], style: Style): string => {
  const [first = '', ...rest] = columns([heads, ...rows]);
  return [style.dim(first), ...rest].join('\n');
};

export const sessionsTable = (sessions: readonly ShownSession[], style: Style, width: number): string => {
  const rows = sessions.map((session) => cellsOf(session, width));
  return table(rows.some((row) => row.at(-1) !== '') ? headings : headings.slice(0, -1), rows, style);
};

const aboutRoot = (root: ShownSession, isGuess: boolean): string => {
  const name = root.kind === 'prepared' ? `The transaction ${root.id}` : `Session ${root.id}`;
  const age = ageOf(root) === 0 ? '' : `, which began its work ${showDuration(ageOf(root))} ago,`;
  return `${name}${age} ${isGuess ? 'probably blocks' : 'blocks'} ${counted(root.blocks ?? 0, 'session')}.`;
};

const aboutGuesses =
  'A ? marks a wait whose cause the server does not name. It stands below the oldest session that may be the cause.';

/** `ending`: the command that shows how a session would be ended. */
export const sessionsText = (
  report: SessionsReport,
  style: Style,
  { ending, statementWidth }: { readonly ending: (id: string) => string; readonly statementWidth: number },
): string => {
  const { sessions, clients, omitted } = report;
  const [root, firstWaiter] = sessions;
  const blame = root?.blocks ? [style.warn(aboutRoot(root, firstWaiter?.isBlockerGuessed === true))] : [];
  const groups = clients.map(({ connections, active, user, database, client, application }) => [
    ...[connections, active].map(String),
    ...[user, database, client, application].map((text) => shown(text)),
  ]);
  const groupHeads = ['CONNECTIONS', 'ACTIVE', 'USER', 'DATABASE', 'CLIENT', 'APPLICATION'];
  const notes = [
    ...(omitted > 0 ? [`--all also shows the other ${counted(omitted, 'session')}, and the idle ones.`] : []),
    ...(sessions.some((one) => one.isBlockerGuessed) ? [aboutGuesses] : []),
    ...(report.hasStatements || sessions.length === 0
      ? []
      : [
          'Statements are shown only to root on the host, and with --group to the policy of agent iam-policy --fleet.',
        ]),
    ...(root?.blocks && root.kind !== 'server' ? [`To end ${root.id}: ${ending(root.id)}`] : []),
  ];
  return [
    [style.strong(headline(report)), ...blame].join('\n'),
    sessions.length === 0 ? '' : sessionsTable(sessions, style, statementWidth),
    groups.length === 0
      ? ''
      : table(
          clients.some(({ application }) => application) ? groupHeads : groupHeads.slice(0, -1),
          groups,
          style,
        ),
    notes.join('\n'),
  ]
    .filter((part) => part !== '')
    .join('\n\n');
};
