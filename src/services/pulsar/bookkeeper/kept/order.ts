/** The order to run a lost host's bookie from its kept volumes: `agent ledgers recover` writes it, and the daemon carries it out. Pure. */

import * as z from 'zod';
import { parseJson } from '../../../../lib/json.ts';
import { runtimeDirectory } from '../../../../model/places.ts';
import { type UnitPlaces, unitPlaces } from '../../../common/places.ts';
import { helperUnit, unit } from '../places.ts';

/** A reboot ends the order, as it ends the mounts. */
export const orderPath = `${runtimeDirectory}/kept-bookie.json`;

export const keptUnit: UnitPlaces = { ...unitPlaces('bookkeeper-kept'), logDirectory: unit.logDirectory };
export const keptCopyingUnit = helperUnit('kept-copying');

/** What needs no quoting in a unit or a settings file. */
export const plainPath = /^(\/[\w.+@-]+)+$/;
const path = z.string().regex(plainPath);

/** `path` is the directory's place on the lost host, which its cookie demands. `source` is where it is now. */
const directories = z.array(z.object({ path, source: path })).min(1);

const orderSchema = z.object({
  bookie: z.string().regex(/^bookie-[\w-]+$/),
  port: z.number(),
  journal: directories,
  ledgers: directories,
});

export type KeptOrder = z.output<typeof orderSchema>;

export const parseOrder = (text: string | undefined): KeptOrder | undefined =>
  orderSchema.safeParse(parseJson(text ?? '')).data;
