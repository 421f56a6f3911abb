/** Reads the values of a server's answer. Pure. */
import type { Row } from '../host/sql/port.ts';

export const textIn = (row: Row, column: string): string => String(row[column] ?? '');

/** The fields that have a value. */
export const present = <T extends object>(fields: T): { [K in keyof T]?: NonNullable<T[K]> } =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined && value !== '')) as {
    [K in keyof T]?: NonNullable<T[K]>;
  };

export const numberIn = (row: Row | undefined, column: string): number | undefined =>
  row?.[column] === null || row?.[column] === undefined ? undefined : Math.max(0, Number(row[column]));

/** A statement travels in hexadecimal, because it may hold bytes that are valid in no encoding. */
export const statementIn = (row: Row | undefined): string =>
  Buffer.from(String(row?.['statement'] ?? ''), 'hex').toString('utf8');
