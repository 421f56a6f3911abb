/** The kinds of values in the options of a described service. */
import * as z from 'zod';
import { parsed } from '../../config/values.ts';

export const scalar = z.union([z.string(), z.number(), z.boolean()]).transform(String);

/** An argument, or the value of a variable. */
export const word = scalar.refine((text) => !text.includes('\0'), 'a program cannot get the character NUL');

export const environment = z.record(
  z
    .string()
    .regex(/^[A-Za-z_]\w*$/, 'expected the name of a variable: letters, digits and "_", no digit first'),
  word,
);

/** A text with several words is a list by now (prepare.ts), unless it needs a shell. */
const program = z
  .string()
  .refine(
    (text) => !/[|&;<>*?`$'"\\\n\0]|^\w+=|^~/.test(text),
    "no shell reads it: write [sh, -c, '…'] for pipes, wildcards and $NAME, and put NAME=VALUE into environment",
  );

export const command = z
  .union([program, z.array(word)])
  .transform((given): readonly string[] => (typeof given === 'string' ? [given] : given))
  .refine(([first = '']) => first.trim() !== '', 'expected a program, such as npm start or [npm, start]');

export const account = z.string().regex(/^[A-Za-z_][\w.-]{0,31}$/, 'expected the name of a user or a group');

/** The digits count as octal however they are written, because YAML reads 0644 as the decimal number 644. */
export const mode = parsed('text or number', { wanted: 'a mode such as 0640', example: '0600' }, (value) => {
  const digits = /^(?:0o|0)?([0-7]{3,4})$/.exec(String(value))?.[1];
  return digits === undefined ? undefined : Number.parseInt(digits, 8);
});

const absolute = (wanted: string) =>
  parsed('text', { wanted, example: '/placeholder' }, (value) =>
    /^\/[^\0\n\r]*$/.test(String(value)) ? String(value).replace(/(?<=.)\/+$/, '') : undefined,
  );

/** A relative one is absolute by now (prepare.ts). */
export const path = absolute('a path, without "~"');

export const folder = absolute('an absolute path, or one below ${service.data}');
