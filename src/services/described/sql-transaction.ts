/** Recognises the two kinds of SQL file that may end their transaction themselves. The server refuses it to all others. Pure. */

/**
 * - `own`: the file is one transaction, from BEGIN to COMMIT.
 * - `none`: it begins with COMMIT, to run outside of any.
 */
export type Transaction = 'own' | 'none';

/** Comments, dollar quotes, strings and quoted names. Nested comments leave a rest, which at worst makes a file an ordinary one. */
const inert =
  /--[^\n]*|\/\*.*?(?:\*\/|$)|(?<![\w$])(\$(?:[a-z_]\w*)?\$).*?(?:\1|$)|(?<!\w)e'(?:[^'\\]|\\.|'')*'?|'[^']*'?|"[^"]*"?/gis;

const begins = /^(?:begin|start\s+transaction)\b/i;
const commits = /^(?:commit|end)(?:\s+(?:work|transaction))?$/i;
const ends = /^(?:commit|end|abort|rollback(?!\s+(?:\w+\s+)?to\b)|prepare\s+transaction)\b/i;

export const transactionOf = (text: string): Transaction | undefined => {
  const statements = text
    .replaceAll(inert, ' ')
    .split(';')
    .map((statement) => statement.trim())
    .filter((statement) => statement !== '');
  const [first = '', last = ''] = [statements[0], statements.at(-1)];
  if (commits.test(first)) return 'none';
  const isWhole =
    begins.test(first) && commits.test(last) && !statements.slice(0, -1).some((one) => ends.test(one));
  return isWhole ? 'own' : undefined;
};
