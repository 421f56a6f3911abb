/** Names a few of many tables, roles or subscriptions in a message. Pure. */

export const mostNamed = 5;

export const someOf = (names: readonly string[], count = names.length): string => {
  const named = names.slice(0, mostNamed);
  return `${named.join(', ')}${count > named.length ? ` and ${count - named.length} more` : ''}`;
};
