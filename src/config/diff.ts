/** The difference of two configurations. It shows the names of secrets, and hides what may be a value. */
import { unifiedDiff } from '../lib/diff.ts';
import { type ByName, differing } from '../model/in-force.ts';
import { parseConfigDocument } from './document.ts';
import { leavesOf, showPath, valueAt } from './path.ts';

const endOfValue = String.raw`(?=\s*(?:[,}]|$)|\s+#)`;

const entry = (key: string, value: string): string =>
  String.raw`(?<=^|[\s{,])${key}\s*:\s+(?:${value}|"${value}"|'${value}')${endOfValue}`;

/** A value that only refers to a key of the secret. */
const reference = entry(String.raw`[\w.-]+`, String.raw`\$\{secret\.[\w.-]+(?:\s*\|\s*\w+)*\}`);

/** The keys of these sections sound like secrets, and would hide the rest of their line. */
const sections = String.raw`^secrets\s*:(?=\s*\{)|\btokens\s*:(?=\s*\{\s*(?:anonymous|authorization|super_users)\b)`;

/** The entries that name the secret or one of its keys. In a described service or a server's settings, such a key may hold a value. */
const namesIn = (text: string): readonly string[] => {
  const { value: document = {} } = parseConfigDocument({ path: '', text });
  return leavesOf(document).flatMap(({ path, value }) => {
    const [section, service = ''] = path;
    const isOption =
      section === 'services' &&
      valueAt(document, [section, service, 'profile']) !== 'service' &&
      !path.some((key) => key === 'settings' || key === 'environment');
    const key = String(path.at(-1));
    const isName = section === 'secrets' ? key === 'credentials' : isOption && key === 'secret_key';
    return isName ? entry(key, RegExp.escape(String(value))) : [];
  });
};

const harmlessIn = (text: string): RegExp => {
  try {
    return new RegExp([reference, sections, ...namesIn(text)].join('|'), 'g');
  } catch {
    // The store may hold a text that is no YAML.
    return new RegExp(reference, 'g');
  }
};

export const configurationDiff = (path: string, before: string | undefined, after: string): string =>
  unifiedDiff(path, before, after, harmlessIn);

const valuesOf = (text: string): ByName =>
  Object.fromEntries(
    leavesOf(parseConfigDocument({ path: '', text }).value ?? {}).map(({ path, value }) => [
      showPath(path),
      JSON.stringify(value),
    ]),
  );

export const changedKeys = (before: string, after: string): readonly string[] =>
  differing(valuesOf(before), valuesOf(after));
