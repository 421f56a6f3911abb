/** The format of the lease file: `key=value` lines, so that a shell can read what it needs to fence the server. Pure. */
import { isFields, parseJson } from '../../lib/json.ts';
import { enforcement, type FencedRecord, type Guarded, type LeaseRecord } from '../../model/lease.ts';

const isText = (v: unknown): boolean => typeof v === 'string' && v !== '';
const isNote = (v: unknown): boolean =>
  isFields(v) && isText(v['key']) && isFields(v['instead']) && isFields(v['value']);
const isFencingStep = (v: unknown): boolean => Array.isArray(v) && v.every(isText);

const isGuarded = (v: unknown): v is Guarded =>
  isFields(v) &&
  ['service', 'start', 'unit', 'socket'].every((name) => isText(v[name])) &&
  Number.isSafeInteger(v['epoch']) &&
  (v['until'] === undefined || typeof v['until'] === 'number') &&
  typeof v['open'] === 'boolean' &&
  Array.isArray(v['closing']) &&
  v['closing'].every(isFencingStep) &&
  isNote(v['note']);

const isFencedRecord = (v: unknown): v is FencedRecord =>
  isFields(v) &&
  Number.isSafeInteger(v['epoch']) &&
  isText(v['start']) &&
  typeof v['since'] === 'number' &&
  typeof v['because'] === 'string' &&
  isNote(v['note']);

/** `end`, `lapse`, `unit` and `start` have their own lines, for the shell launcher. */
export const encodeLease = ({ guarded, end, pid }: LeaseRecord): string =>
  [
    'v=1',
    `end=${Math.floor(end)}`,
    ...(guarded.mayLapse ? [`lapse=${enforcement.lapseMs}`] : []),
    `unit=${guarded.unit}`,
    `start=${guarded.start}`,
    `pid=${pid}`,
    `guarded=${JSON.stringify(guarded)}`,
    '',
  ].join('\n');

export const decodeLease = (text: string): LeaseRecord | undefined => {
  const lines = new Map(
    text.split('\n').map((line): [string, string] => {
      const at = line.indexOf('=');
      return [line.slice(0, Math.max(0, at)), line.slice(at + 1)];
    }),
  );
  const guarded = parseJson(lines.get('guarded') ?? '');
  const end = Number(lines.get('end'));
  const pid = Number(lines.get('pid'));
  const isOurs = lines.get('v') === '1' && Number.isSafeInteger(end) && Number.isSafeInteger(pid);
  return isOurs && isGuarded(guarded) ? { guarded, end, pid } : undefined;
};

/** The lease's end in a text that `decodeLease` rejects. Every format version has `end`. 0 if it is missing. */
export const endLeft = (text: string): number => Number(/^end=(\d{1,15})$/m.exec(text)?.[1] ?? 0);

export const encodeFenced = (record: FencedRecord): string => `${JSON.stringify({ v: 1, ...record })}\n`;

export const decodeFenced = (text: string): FencedRecord | undefined => {
  const value = parseJson(text);
  if (!isFields(value) || value['v'] !== 1 || !isFencedRecord(value)) return undefined;
  const { epoch, start, note, since, because } = value;
  return { epoch, start, note, since, because };
};
