/** The mistakes in a declared user that are the same for every database. Pure. */
import { didYouMean } from '../../../lib/suggest.ts';
import type { NamedUser } from './options.ts';

const agentKey =
  /^(peer|replication|monitor|orchestrator(-api)?|tls(-.*)?|backup-encryption.*|pulsar-.*|.*-(other|rotation))$/;

export const userProblems = (
  user: NamedUser,
  all: readonly NamedUser[],
  databases: readonly string[],
  systemUser: RegExp,
): readonly (string | false)[] => {
  const { name, secret_key: key, database, url_variable: variable } = user;
  const first = all.find((one) => one.url_variable === variable);
  return [
    !/^\w[\w.@$-]{0,31}$/.test(name) &&
      `users: ${JSON.stringify(name)} cannot be used: a user name has 1 to 32 letters, digits and _ . @ $ -; its networks go into allow`,
    systemUser.test(name) && `users.${name}: belongs to the server or the agent: choose another name`,
    agentKey.test(key) &&
      `users.${name}: the agent reserves the secret's key "${key}": set another secret_key`,
    database !== undefined &&
      !databases.includes(database) &&
      `users.${name}.database: ${JSON.stringify(database)} is not in databases${didYouMean(database, databases) || ': add it there'}`,
    variable !== undefined &&
      first !== user &&
      `users.${name}.url_variable: ${first?.name} has ${variable} already: choose another name`,
  ];
};
