/** The only place where a secret becomes clear text, just before it is written out or sent. */
import { openSecret, Secret, type Text } from '../model/secret.ts';

/** The clear text. Callers hand it to a file, a socket or a hash at once and keep no copy. */
export const reveal = (text: Text): string =>
  text.map((part) => (part instanceof Secret ? openSecret(part) : part)).join('');
