/** The error of MySQL's or MariaDB's applier quotes rows and statements, which may hold a password. A statement keeps its first words. */
export const withoutValues = (error: string): string =>
  error
    .replace(/(Query: '\s*\w*(?: \w+)?).*$/s, "$1 …'")
    .replace(/ near '.*' at line/s, ' at line')
    .replace(/(Duplicate entry|value:) '.*'(?= for (key|column|function)|' on query)/s, "$1 '…'");
