/** Recognizes, by path, files that an image must not contain, and says whether the seal may remove each. Pure. */

/** `clear`: the seal removes it. `refuse`: a person must decide, so it is reported and left alone. */
export interface Trace {
  readonly fate: 'clear' | 'refuse';
  readonly what: string;
}

type Rule = readonly [shape: RegExp, what: string];

/** Files that are specific to the build machine. A new host recreates them. */
const cleared: readonly Rule[] = [
  [/^\/etc\/ssh\/ssh_host_\w+_key(\.pub)?$/, 'a host key'],
  // Service accounts can have their homes anywhere.
  [
    /\/\.ssh\/(authorized_keys2?|known_hosts(\.old)?)$|^\/etc\/ssh\/authorized_keys/,
    'authorized SSH keys or known hosts',
  ],
  [/\/\.(\w+_history|lesshst|viminfo|wget-hsts|sudo_as_admin_successful)$/, 'a history of commands'],
  [
    /^\/(root|home\/[^/]+)\/\.(aws\/(credentials|(cli|sso)\/cache\/.*)|docker\/config\.json|netrc|git-credentials|mylogin\.cnf)$/,
    "the builder's credentials",
  ],
  [/^\/var\/lib\/cloud\//, 'state of cloud-init'],
  [/^\/var\/lib\/amazon\/ssm\/(Vault\/|runtimeconfig\/|registration$)/, 'the identity of the SSM agent'],
  [/^\/var\/lib\/dbus\/machine-id$/, 'the machine id'],
  [/^\/var\/lib\/systemd\/(random-seed|credential\.secret)$/, 'randomness that hosts would share'],
  [/^\/var\/lib\/(dhcp|dhclient|NetworkManager)\/.*leases?$/, 'a lease of an address'],
  [/^\/var\/log\/.+/, 'a log'],
  [/^\/var\/lib\/apt\/lists\/.+/, "a list of apt's"],
  [/^\/var\/cache\/(apt\/(archives\/.+\.deb|\w+\.bin)|dnf\/.+)$/, 'a cache of packages'],
  [/^\/usr\/sbin\/policy-rc\.d$/, 'it keeps packages from starting their services'],
];

/** Each holds the identity or data of one server. Every host of the image would become that server. */
const refused: readonly Rule[] = [
  [/\/auto\.cnf$/, 'the identity of a MySQL server'],
  [/\/(ibdata1|aria_log_control|mysql\.ibd)$/, 'the data directory of a MySQL or MariaDB server'],
  [/\/\.hostkeel(-init)?\.json$/, "the agent's mark on a server's data"],
  [/\/raft(\/|\.db$|-log|-stable)/, 'a raft directory'],
  [/\/orchestrator(\.sqlite3?|\.db)(-\w+)?$/, "Orchestrator's database"],
  [/\/(myid|version-2\/.+)$/, 'the identity or the data of a ZooKeeper server'],
  [/\/current\/(VERSION|lastMark|\d+\.(log|txn))$/, 'the data of a bookie'],
  [
    /^\/var\/lib\/hostkeel\/((state|secret)\.json|journal\/.+|previous\/.+)/,
    'the state of the agent on this machine',
  ],
];

export const traceOf = (path: string): Trace | undefined => {
  const found = (rules: readonly Rule[]): string | undefined =>
    rules.find(([shape]) => shape.test(path))?.[1];
  const known = found(cleared);
  if (known !== undefined) return { fate: 'clear', what: known };
  const data = found(refused);
  return data === undefined ? undefined : { fate: 'refuse', what: data };
};
