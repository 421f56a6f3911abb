/** Finds out whether a writable server's clients get through, by a connection from its own host, which no partition stops. */

/** A command for the host's network. It ends with `shutCode` if the server's port neither accepts nor refuses within that time. */
export const knock = (seconds: number): readonly string[] => [
  ...['timeout', String(seconds), 'bash', '-c'],
  'for port in 3306 5432; do : </dev/tcp/127.0.0.1/$port; done 2>/dev/null',
];

export const shutCode = 124;
