/** Memoizes a pure function by its object argument, for as long as that object lives. */

export const onceEach = <K extends object, V extends object>(compute: (key: K) => V): ((key: K) => V) => {
  const known = new WeakMap<K, V>();
  return (key) => known.getOrInsertComputed(key, compute);
};
