/**
 * The agent's login on the admin port of MariaDB or MySQL, which takes connections when the socket refuses them. It stands in a
 * file, because the fence and the servers' own tools have neither the configuration nor the secret. Pure.
 */
import type { Text } from './secret.ts';

/** An option file that only root can read. */
export const adminLoginPath = '/etc/mysql/hostkeel/admin-port.cnf';

export const adminUser = 'hostkeel_agent';

/** The only address from which that account can log in. */
export const adminClientAddress = '127.0.0.1';

export interface AdminLogin<Password> {
  /** The socket of the server that it is for. */
  readonly socket: string;
  readonly host: string;
  readonly port: number;
  /** The likeliest first. There are two during a rotation. */
  readonly passwords: readonly Password[];
}

/** Clients read only their own group. */
export const adminLoginText = ({ socket, host, port, passwords }: AdminLogin<Text>): Text => {
  const [first = [], ...others] = passwords;
  return [
    `# Written by hostkeel; changes are undone.\n[client]\nprotocol = tcp\nhost = ${host}\nport = ${port}\nuser = ${adminUser}\n`,
    ...['password = ', ...first, '\n'],
    `\n[hostkeel]\nsocket = ${socket}\n`,
    ...others.flatMap((password) => ['password = ', ...password, '\n']),
  ];
};

export const parseAdminLogin = (text: string): AdminLogin<string> | undefined => {
  const valuesOf = (key: string): readonly string[] =>
    text.split('\n').flatMap((line) => (line.startsWith(`${key} = `) ? [line.slice(key.length + 3)] : []));
  const [socket] = valuesOf('socket');
  const [host] = valuesOf('host');
  const port = Number(valuesOf('port')[0]);
  return socket === undefined || host === undefined || !Number.isInteger(port)
    ? undefined
    : { socket, host, port, passwords: valuesOf('password') };
};
