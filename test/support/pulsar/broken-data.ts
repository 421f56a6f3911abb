/** The rows of the clients' table in docs/internals/pulsar-checks.md on hosts. Hosts share the machine's disk, so what a disk would do is imitated. */
import { once } from 'node:events';
import type { Host } from '../../../lab/bed/index.ts';
import {
  brokerAnswer,
  brokerMakes,
  deleteZnode,
  restartWith,
  sh,
  together,
  type Undo,
  unitOf,
  untilSaid,
} from './breaking.ts';
import { type BrokenState, clients, only } from './broken-row.ts';
import { frugalJava } from './hosts.ts';
import { ledgerPath } from './topics.ts';

const ledgers = '/var/lib/bookkeeper/ledgers';
const bookiePid = `pid=$(systemctl show -P MainPID ${unitOf('bookkeeper')})`;

/** Holds the thread that syncs the journal, with ptrace's SEIZE and INTERRUPT, until its input ends. */
const stallJournal = async (host: Host): Promise<Undo> => {
  const thread = await sh(host, `${bookiePid}; grep -l ^ForceWrite /proc/$pid/task/*/comm | cut -d/ -f5`);
  const ptrace = process.arch === 'arm64' ? 117 : 101;
  const program = `$| = 1; syscall(${ptrace}, $_, ${Number(thread)}, 0, 0) == 0 or die $! for 0x4206, 0x4207; print "held\\n"; <STDIN>`;
  const child = host.spawn(['perl', '-e', program]);
  const ended = once(child, 'close');
  if (
    child.stdout === null ||
    (await Promise.race([once(child.stdout, 'data'), ended.then(() => undefined)])) === undefined
  )
    throw new Error(`the journal of ${host.name} cannot be held`);
  return () => {
    child.stdin?.end();
    return ended;
  };
};

/** Twenty ledgers in public/default. */
const produce = (host: Host, topic = 'kept'): Promise<string> => {
  const client = ['/opt/pulsar/bin/pulsar-client', '--url', `pulsar://${host.address}:6650`];
  const small = ['PULSAR_MEM=-Xmx128m', 'PULSAR_GC= ', frugalJava];
  return host.run(
    ['env', ...small, ...client, 'produce', '--disable-batching', '-n', '200', '-m', 'a', topic],
    { timeoutMs: 180_000 },
  );
};

const withoutLogs = async (host: Host): Promise<Undo> => {
  await sh(host, 'mkdir "$1.away"; mv "$1"/current/*.log "$1.away"', ledgers);
  return () => sh(host, 'mv "$1.away"/* "$1/current"; rmdir "$1.away"', ledgers);
};

const onlyAgents = { ready: 'clients are served, and only an agent looks at disks and ledgers' };

/** Takes the first ledger of a new topic out of ZooKeeper, and opens none before. */
const withUnreadableTopic = async (host: Host, other: Host): Promise<Undo> => {
  const topic = 'persistent/public/default/broken';
  const ask = (method: string, path: string) => brokerAnswer(host, method, `${topic}${path}`);
  await ask('PUT', '/subscription/waiting');
  await produce(host, 'broken');
  await ask('PUT', '/unload');
  const [, ledger = ''] = /"ledgerId":(\d+)/.exec(await ask('GET', '/internalStats')) ?? [];
  await deleteZnode(host, ledgerPath(ledger));
  // The check learns of a backlog from statistics that a broker gathers once a minute.
  const statistics = () =>
    Promise.all([host, other].map((one) => brokerAnswer(one, 'GET', 'broker-stats/topics')));
  await untilSaid(async () => (await statistics()).join(), /"waiting":\{[^}]*"msgBacklog":200/);
  return () => ask('DELETE', '?force=true');
};

const leavingDoubt = (state: BrokenState): BrokenState => ({ ...state, leavesDoubt: true });

export const ofData: readonly BrokenState[] = [
  only(clients('its journal stands still', 'third', 'fail bookkeeper/store', onlyAgents), ({ third }) =>
    stallJournal(third),
  ),
  only(
    clients('two of three journals stand still', 'first', 'fail broker/storage', 'fail broker/health'),
    async ({ second, third }) => together([await stallJournal(second), await stallJournal(third)]),
  ),
  only(
    clients("ZooKeeper's disk is nearly full", 'third', 'degraded zookeeper/disk', onlyAgents),
    async ({ third }) => {
      const data = '/var/lib/zookeeper';
      await third.mountSmall(data, 256);
      await sh(third, 'fallocate -l $(($(df --output=avail "$1" | tail -1) - 15000))K "$1/filler"', data);
      return () => third.unmount(data);
    },
  ),
  only(
    clients('its ledger volume becomes read-only', 'third', 'fail bookkeeper/disk', onlyAgents),
    async ({ third }) => {
      await sh(
        third,
        `${bookiePid}; nsenter -m -t $pid sh -ec 'mount --bind $0 $0; mount -o remount,bind,ro $0' "$1"`,
        ledgers,
      );
      // The mount ends with the process.
      return () => restartWith('bookkeeper', third);
    },
  ),
  leavingDoubt(
    only(
      clients('it has restarted without them', 'third', 'fail bookkeeper/ledgers', onlyAgents),
      async ({ first, third }) => {
        await produce(first);
        const undo = await restartWith('bookkeeper', third, withoutLogs);
        await untilSaid(() => sh(third, `ss -Hltn 'sport = :3181'`), /LISTEN/);
        return undo;
      },
    ),
  ),
  leavingDoubt(
    only(
      clients(
        'its entry logs are deleted',
        'third',
        'fail bookkeeper/ledgers: they were deleted',
        onlyAgents,
      ),
      async ({ third }) => {
        // Until its first flush it has no log of its own, and would make one.
        await untilSaid(
          () => sh(third, `${bookiePid}; find "$1/current" -name '*.log' -newer /proc/$pid`, ledgers),
          /log/,
        );
        return withoutLogs(third);
      },
    ),
  ),
  only(
    clients('the policies of public/default are deleted', 'first', 'fail broker/namespaces', {
      ready: "a broker's own health needs no policies",
    }),
    async ({ first }) => {
      await deleteZnode(first, '/admin/policies/public/default');
      return () => brokerMakes(first, 'namespaces/public/default');
    },
  ),
  only(
    clients('one topic cannot be read', 'first', 'fail broker/topics', {
      ready: "a broker's own health uses another topic",
    }),
    ({ first, second }) => withUnreadableTopic(first, second),
  ),
];
