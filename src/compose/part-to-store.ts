/** Whether the server of this host may be read for what is stored: the others' binary logs have to go on from it. */
import { serverKinds } from '../data/backup/kinds.ts';
import { ownBeyond } from '../data/backup/logs/own.ts';
import { isExecuted } from '../data/backup/logs/point.ts';
import { logShelf, readEnd } from '../data/backup/logs/shelf.ts';
import { lookAtSource, type Part } from '../data/source.ts';
import { OperatorError } from '../model/errors.ts';
import { partNow, type Target } from './backup-target.ts';

/**
 * What a replica of MySQL wrote itself and nobody has stored; empty when there is nothing. By hand, and no other server has it; or while
 * it was the writer, and one of the others stores it.
 */
const writtenHere = async (target: Target): Promise<string> => {
  const { settings, sql, shelf, ctx } = target;
  const { socket } = settings.server;
  if ((await lookAtSource(sql, socket, ctx)).dialect !== 'mysql') return '';
  const { position, server } = await serverKinds.mysql.logs.look(sql, socket, ctx);
  if (position === undefined || !isExecuted(position)) return '';
  const end = await readEnd(logShelf(shelf.store, await target.life()), ctx.signal);
  return end === undefined ? '' : ownBeyond(server, [position], [end.position]);
};

const because = (own: string): string =>
  `this replica has transactions of its own that nobody has stored: ${own}`;

export const partToStore = async (
  target: Target,
  limits: Parameters<typeof partNow>[1] = {},
): Promise<Part> => {
  const part = await partNow(target, limits);
  const own = part.is === 'replica' ? await writtenHere(target) : '';
  return own === '' ? part : { is: 'idle', because: because(own) };
};

/** Trouble with the binary logs is no reason to go without backups. */
export const partForBackups = (target: Target): Promise<Part> =>
  target.settings.logs === undefined ? partNow(target) : partToStore(target).catch(() => partNow(target));

/** For a person, who may store what a replica has however far that is behind. */
export const refuseApart = async (target: Target): Promise<void> => {
  const { is } = await partNow(target, { maxLagMs: Number.POSITIVE_INFINITY });
  const own = is === 'replica' ? await writtenHere(target) : '';
  if (own === '') return;
  throw new OperatorError(
    'refused',
    because(own),
    'run it on another host; agent check mysql says whether the writer lacks them, and what to do then',
  );
};
