/** Walks a graph of dependencies from the top, in linear time. */

/** Calls `act` for the names and their dependencies. Each call waits until the calls for all its dependents have finished. */
export const dependentsFirst = async (
  names: Iterable<string>,
  needs: (name: string) => readonly string[],
  act: (name: string) => unknown,
): Promise<void> => {
  const dependents = new Map([...names].map((name) => [name, new Set<string>()]));
  // A Map also visits the entries that are added on the way.
  for (const name of dependents.keys())
    for (const needed of needs(name)) dependents.getOrInsert(needed, new Set()).add(name);
  const turns = new Map<string, Promise<unknown>>();
  const turn = (name: string): Promise<unknown> => {
    const known = turns.get(name);
    if (known !== undefined) return known;
    // Ends the search in a cycle.
    turns.set(name, Promise.resolve());
    const own = Promise.all([...(dependents.get(name) ?? [])].map(turn)).then(() => act(name));
    turns.set(name, own);
    return own;
  };
  await Promise.all([...dependents.keys()].map(turn));
};
