/** The options of mysql2 for TLS and its socket. It keeps a TLS context and resumable sessions for each `ssl` object, so these are reused. */
import { connect } from 'node:net';
import type { ConnectionOptions, SslOptions } from 'mysql2/promise';
import { reveal } from '../reveal.ts';
import type { SqlTls } from './port.ts';

const minVersion = 'TLSv1.2';

/** For a server without a certificate of the cluster. This stops an eavesdropper, but not an impostor. */
export const unverified: ConnectionOptions = { ssl: { rejectUnauthorized: false, minVersion } };

const known = new Map<string, SslOptions>();
const mostKnown = 8;

const sslOf = ({ ca, identity = true, cert, key }: SqlTls): SslOptions => {
  const name = JSON.stringify([ca, identity, cert]);
  const ssl = known.get(name) ?? {
    // An empty text would mean the public authorities.
    ca: ca === '' ? [] : ca,
    ...(cert !== undefined && key !== undefined && { cert, key: reveal([key]) }),
    rejectUnauthorized: true,
    verifyIdentity: identity,
    minVersion,
  };
  if (known.size >= mostKnown) known.clear();
  known.set(name, ssl);
  return ssl;
};

/** Accepts only a certificate for `host` from one of the authorities. */
export const verified = (host: string, port: number, tls: SqlTls): ConnectionOptions => ({
  ssl: sslOf(tls),
  // mysql2 passes no IP address to Node's check of the name, which then takes the socket's `_host`, or else "localhost".
  stream: () => Object.assign(connect({ host, port, noDelay: true, keepAlive: true }), { _host: host }),
});

/** mysql2 has no option for the client's own address. */
export const fromAddress = (localAddress: string, host: string, port: number): ConnectionOptions => ({
  stream: () => connect({ host, port, localAddress, noDelay: true }),
});
