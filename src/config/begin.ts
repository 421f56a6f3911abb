/** Parses `backup.begin`, the backup that a new cluster starts from. */
import { parseMoment, showMoment, wholeSecond } from '../lib/moment.ts';
import { type Begin, isBackupId } from '../model/backup.ts';

/** `latest` or an id, then nothing, `alone`, or `to 2026-12-24 08:15:00`; undefined for any other text. */
export const parseBegin = (text: string, isId = isBackupId): Begin | undefined => {
  const [, which = '', end, to] = /^(\S+)(?: +(alone|to +(.+)))?$/.exec(text.trim()) ?? [];
  if (which !== 'latest' && !isId(which)) return undefined;
  if (end === undefined) return { which };
  if (to === undefined) return { which, alone: true };
  const moment = parseMoment(to);
  return moment === undefined ? undefined : { which, moment: wholeSecond(moment) };
};

/** A backup and the end of its replay, written as `backup.begin`. */
export const beginText = (backup: string, to: 'latest' | { readonly moment: number }): string =>
  to === 'latest' ? backup : `${backup} to ${showMoment(to.moment).replace(' UTC', '')}`;
