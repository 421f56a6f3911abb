/** Where a member of a MySQL cluster keeps its TLS files. AppArmor's profiles let the server read below /etc/mysql. Pure. */

const folder = '/etc/mysql/hostkeel-tls';

export const tlsPaths = {
  folder,
  /** The authorities that this host trusts. Every user may read it. */
  authority: `${folder}/authority.pem`,
  /** The key and the chain in one file, so that no crash leaves a pair that does not match. */
  server: `${folder}/server.pem`,
  /** The authorities, and the chain's intermediates: MySQL checks its own certificate by this file alone. */
  serverAuthority: `${folder}/server-ca.pem`,
  /** The authorities by which a standby verifies its source, unless an option names a file. */
  source: `${folder}/source-ca.pem`,
  /** One word: how this host's clients verify the servers. */
  verify: `${folder}/verify`,
} as const;
