/** The option that names packages to install, and its wants. Pure. */
import * as z from 'zod';
import type { Want } from '../../model/want.ts';

const packageName = z
  .string()
  .regex(/^[A-Za-z0-9][\w.+-]*$/, 'expected the name of one package, without a version');

/** A nested list names alternatives, of which the first available is installed. */
export const packageList = z.array(z.union([packageName, z.array(packageName).min(1)]));

export const packageWants = (packages: z.output<typeof packageList>, because: string): readonly Want[] =>
  packages.map((one) => ({ kind: 'package', anyOf: [one].flat(), because }));
