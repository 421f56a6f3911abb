/** Names a few of many tables, roles or addresses in a message. Pure. */

export const mostNamed = 5;

/** `count`: how many there are, if `names` are only the first. */
export const someNames = (names: readonly string[], count = names.length): string => {
  const named = names.slice(0, mostNamed);
  return `${named.join(', ')}${count > named.length ? ` and ${count - named.length} more` : ''}`;
};
