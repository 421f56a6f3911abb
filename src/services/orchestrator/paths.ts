/** Where Orchestrator's files are. */

/** The working directory of the packaged unit: relative configuration files and the web pages are looked up there. */
const home = '/usr/local/orchestrator';

export const paths = {
  unit: 'orchestrator.service',
  dropIn: '/etc/systemd/system/orchestrator.service.d/hostkeel.conf',
  config: '/etc/orchestrator.conf.json',
  /** `[client]` user and password for the servers. */
  credentials: '/etc/orchestrator-topology.cnf',
  authority: '/etc/orchestrator-authority.pem',
  /** With its key. */
  certificate: '/etc/orchestrator-certificate.pem',
  /** Of a directory in /run that exists while Orchestrator runs with TLS. */
  runtimeName: 'orchestrator-tls',
  home,
  privateDirectory: `${home}/conf`,
  /**
   * The second of three files that Orchestrator reads in turn; later keys override earlier ones. It holds the API's
   * password, for which Orchestrator has neither a credentials file nor an environment variable.
   */
  private: `${home}/conf/orchestrator.conf.json`,
  state: '/var/lib/orchestrator',
  raft: '/var/lib/orchestrator/raft',
  database: '/var/lib/orchestrator/orchestrator.sqlite3',
  user: 'orchestrator',
} as const;

/** Where the unit copies a file of /etc to when it starts with TLS. */
export const loadedCopy = (path: string): string => path.replace('/etc', `/run/${paths.runtimeName}`);

export const firewallPaths = {
  nft: '/usr/sbin/nft',
  unit: 'hostkeel-firewall.service',
  rules: '/etc/hostkeel-firewall.nft',
} as const;
