/** Parses option files as the server does, to find the line that gives a variable its value. Pure. */
import type { DialectName } from '../observed.ts';
import { spellings, variableName } from './reserved.ts';

export type Entry =
  | { readonly kind: 'include' | 'includedir'; readonly path: string }
  | {
      readonly kind: 'set';
      readonly line: number;
      readonly name: string;
      readonly value: string | undefined;
    };

const sections: { readonly [name in DialectName]: RegExp } = {
  mariadb: /^(mysqld|server|mariadb|mariadbd|client-server|galera)(-\d+(\.\d+)?)?$/,
  mysql: /^(mysqld|server)(-\d+(\.\d+)?)?$/,
};

/** The entries of the sections that the server reads, in order. */
export const entriesOf = (dialect: DialectName, content: string): readonly Entry[] => {
  let counts = false;
  return content.split('\n').flatMap((text, index): readonly Entry[] => {
    const include = /^\s*!(include|includedir)\s+(\S+)/.exec(text);
    if (include !== null)
      return [{ kind: include[1] === 'include' ? 'include' : 'includedir', path: include[2] ?? '' }];
    const section = /^\s*\[([^\]]*)\]/.exec(text)?.[1];
    if (section !== undefined) counts = sections[dialect].test(section.trim());
    const found = /^\s*([A-Za-z][\w-]*)\s*(?:=\s*([^#]*))?/.exec(text);
    if (!counts || found === null) return [];
    const [, name = '', value] = found;
    return [{ kind: 'set', line: index + 1, name: variableName(name), value: value?.trim() }];
  });
};

/** The value that a line gives to `variable`; undefined when the line sets another variable. */
export const valueFor = (
  variable: string,
  { name, value }: Pick<Extract<Entry, { kind: 'set' }>, 'name' | 'value'>,
): string | undefined => {
  if (!spellings(name).includes(variable)) return undefined;
  const isOff = name !== variable && /(^|_)(skip|disable)_/.test(name);
  return isOff ? 'OFF' : (value ?? 'ON');
};

/** The value that the option `settings` gives to `variable`, under any spelling. */
export const settingFor = (
  variable: string,
  settings: { readonly [key: string]: string | number | boolean },
): string | undefined =>
  Object.entries(settings)
    .map(([key, given]) => valueFor(variable, { name: variableName(key), value: String(given) }))
    .findLast((given) => given !== undefined);
