/** Compares versions of packages and servers. */

/** `10.11.*` matches any version with that prefix. Without the star, the match is exact. */
export const isVersion = (wanted: string, found: string): boolean =>
  wanted.endsWith('*') ? found.startsWith(wanted.slice(0, -1)) : found === wanted;

/** For a server's version string, such as `10.11.14-MariaDB`. False if the text is not a version. */
export const isAtLeast = (version: string, major: number, minor = 0): boolean => {
  const [, has = Number.NaN, second = 0] = /^(\d+)\.(\d+)/.exec(version) ?? [];
  return Number(has) > major || (Number(has) === major && Number(second) >= minor);
};

/** Also false if the text is not a version. */
export const isBefore = (version: string, major: number, minor = 0): boolean =>
  isAtLeast(version, 0) && !isAtLeast(version, major, minor);
