/** Versions of packages as people pin them. */

/** `10.11.*` is any that begins so; without the star it is that very one. */
export const isVersion = (wanted: string, found: string): boolean =>
  wanted.endsWith('*') ? found.startsWith(wanted.slice(0, -1)) : found === wanted;

/** Of a version as a server says it, `10.11.14-MariaDB`. False for a text that is none. */
export const isAtLeast = (version: string, major: number, minor = 0): boolean => {
  const [, has = Number.NaN, second = 0] = /^(\d+)\.(\d+)/.exec(version) ?? [];
  return Number(has) > major || (Number(has) === major && Number(second) >= minor);
};

/** False for a text that is no version, too. */
export const isBefore = (version: string, major: number, minor = 0): boolean =>
  isAtLeast(version, 0) && !isAtLeast(version, major, minor);
