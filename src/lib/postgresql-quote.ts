/** Quotes for PostgreSQL's SQL. Pure. */

export const literal = (text: string): string => `E'${text.replaceAll(/['\\]/g, '$&$&')}'`;
export const identifier = (name: string): string => `"${name.replaceAll('"', '""')}"`;
