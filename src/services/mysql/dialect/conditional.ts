/** Statements that the server runs only if a condition holds at that instant, in both dialects. Pure. */
import { encodeText } from '../../../model/secret.ts';

export const quote = (value: string): string => `'${encodeText(value, 'sql')}'`;

/** MySQL has no IF outside of stored programs. */
export const when = (condition: string, statement: string): readonly string[] => [
  `SET @statement = IF(${condition}, ${quote(statement)}, 'DO 0')`,
  'PREPARE conditional FROM @statement',
  'EXECUTE conditional',
];
