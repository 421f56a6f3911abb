/** The marker file of a data volume: who owns the volume, and which slot was last claimed for it. Pure. */
import * as z from 'zod';
import { markerReader, type Parsed } from './marker-file.ts';

export type Marker = Readonly<{ v: 1 } & z.output<typeof markerShape>>;

export const markerName = '.hostkeel.json';

export type ParsedMarker = Parsed<Marker>;

const name = z.string().min(1);
const positive = z.int().min(1);

const markerShape = z.object({
  cluster: name,
  incarnation: name,
  service: name,
  /** The volume's id; never reused. */
  volume: name,
  /** The instance that created the volume, or that last claimed a slot for it. */
  instance: name,
  claimed: z.object({ slot: positive, epoch: positive }).exactOptional(),
});

export const parseMarker = markerReader<Marker>((fields) => markerShape.safeParse(fields).success);

export const encodeMarker = (marker: Marker): string => `${JSON.stringify(marker, null, 2)}\n`;
