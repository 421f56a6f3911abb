/** The remedies of Pulsar's checks, for verdicts that bring none and for hosts whose reasons were not sent. Pure. */
import type { FailingCheck } from '../../../model/peer.ts';
import { unitNameOf } from '../../../model/program.ts';
import { docPage, reloadAgent } from '../../../model/remedies.ts';
import { pulsarProfiles } from './servers.ts';

const awaitServers =
  'agent status --watch # the agents start their ZooKeeper servers; start or replace a host that is down';
const awaitBookies =
  'agent status --watch # the agents start their bookies; start or replace a host that is down, and grow a full disk';
const readOnly =
  'if its disk is full, grow the volume; if it is being drained and should stay: agent drain --cancel';

/** By the check's name, with its outcome where that matters. */
const remediesOf = (profile: string): { readonly [check: string]: string } => ({
  ensemble: awaitServers,
  followers: awaitServers,
  zookeeper: awaitServers,
  serving: `agent status --watch # it joins once a majority runs and reaches it; else see When the majority is lost in ${docPage('pulsar/operations')}`,
  'identity degraded':
    'agent status --watch # its agent restarts it with the new list, once all other servers serve',
  identity:
    profile === 'zookeeper'
      ? 'agent once # after you have stopped the other ZooKeeper on its port'
      : "agent once # after you have mounted this bookie's own volumes",
  copies: 'agent status --watch # take no other host away; the agents and autorecovery restore the copies',
  owners: 'agent status --watch # its topics move once its session in ZooKeeper has expired',
  zones:
    'agent status --watch # the agents record each new bookie; if it lasts, add a host in the zone that lacks one',
  bookies: awaitBookies,
  storage: awaitBookies,
  'state degraded': readOnly,
  'ledgers degraded':
    'agent status --watch # once its disks have room, the agent verifies and mends its copies',
  'registered degraded': readOnly,
  registered: `systemctl restart ${unitNameOf(profile)} # if it lasts while ZooKeeper serves`,
  volumes: "mount a volume at each of the bookie's directories, on new hosts that replace these one by one",
  ledgers: 'agent drain # it restores the copies from the other bookies; then replace this host',
  metadata: 'agent status --watch # one agent creates it once ZooKeeper serves',
  namespaces: 'pulsar-admin namespaces create TENANT/NAMESPACE # then set its policies again',
  ensembles: 'add a bookie, or lower the ensemble with pulsar-admin namespaces set-persistence',
  topics: 'pulsar-admin topics unload TOPIC # unless the check names another cause',
  quotas: 'let the consumers catch up, or raise the quota with pulsar-admin namespaces set-backlog-quota',
  settings: `agent config validate && ${reloadAgent} # after you have corrected the key`,
  versions: `finish the upgrade: see Upgrades in ${docPage('pulsar/operations')}`,
  certificate: `supply a new certificate: see ${docPage('pulsar/security')}`,
});

const awaitBrokers =
  'agent status --watch # it passes once each broker serves again; if it lasts, let this host reach their ports';

/** The checks of these profiles go through the brokers. */
const throughBrokers: { readonly [check: string]: string } = {
  lookup: awaitBrokers,
  messages: awaitBrokers,
  web: awaitBrokers,
  zookeeper: awaitServers,
};

export const pulsarRemedy = (
  profile: string | undefined,
  { check, outcome }: FailingCheck,
): string | undefined => {
  if (profile === 'pulsar-proxy' || profile === 'pulsar-client') return throughBrokers[check];
  if (profile === undefined || !pulsarProfiles.includes(profile)) return undefined;
  const remedies = remediesOf(profile);
  return remedies[`${check} ${outcome}`] ?? remedies[check];
};
