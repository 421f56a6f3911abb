/** The marker file of a data volume: who owns the volume, and which slot was last claimed for it. Pure. */
import type { Fields } from '../../lib/json.ts';
import { markerReader, type Parsed } from './marker-file.ts';

export interface Marker {
  readonly v: 1;
  readonly cluster: string;
  readonly incarnation: string;
  readonly service: string;
  /** The volume's id; never reused. */
  readonly volume: string;
  /** The instance that created the volume, or that last claimed a slot for it. */
  readonly instance: string;
  readonly claimed?: { readonly slot: number; readonly epoch: number };
}

export const markerName = '.hostkeel.json';

export type ParsedMarker = Parsed<Marker>;

const isText = (value: unknown): boolean => typeof value === 'string' && value !== '';
const isNumber = (value: unknown): boolean => Number.isSafeInteger(value) && Number(value) >= 1;

const isClaim = (value: unknown): boolean =>
  value === undefined ||
  (typeof value === 'object' &&
    value !== null &&
    'slot' in value &&
    'epoch' in value &&
    isNumber(value.slot) &&
    isNumber(value.epoch));

const isMarker = (f: Fields): boolean =>
  [f.cluster, f.incarnation, f.service, f.volume, f.instance].every(isText) && isClaim(f.claimed);

export const parseMarker = markerReader<Marker>(isMarker);

export const encodeMarker = (marker: Marker): string => `${JSON.stringify(marker, null, 2)}\n`;
