/** No secret leaves the places that are made for it: a whole formation, with failures, then a search of everything. */
import { createHmac } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { serviceDropIn } from '../../../lab/cluster/alone.ts';
import { agentYaml, type Cluster, hurried, layCluster, secretName } from '../../../lab/cluster/cluster.ts';
import { installingImage } from '../../../lab/cluster/images.ts';
import { sentenceOf, sql, until, untilConverged } from '../../../lab/cluster/look.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { findLeaks, findStored } from '../../support/leaks/search.ts';

/** With characters that each encoding treats in its own way. */
const logins = {
  orchestrator: `S3cret-orc'9f2c/a+b"=`,
  replication: `S3cret-repl\\51ad %/?&`,
  monitor: 'S3cret-mon$c07e+/;#ü',
  peer: 'S3cret-peer-key-8b31d6f04a7c92e5d1',
};

/** Made from the secret and as secret as it. */
const apiPassword = createHmac('sha256', logins.orchestrator).update('orchestrator-api').digest('hex');
const values = [...Object.values(logins), apiPassword];

/** The files that may hold a secret, each with the reason. Only their owner can read them. */
const allowed: readonly { readonly file: RegExp; readonly because: string }[] = [
  { file: /^\/etc\/orchestrator-topology\.cnf 600$/, because: 'Orchestrator logs in to the servers with it' },
  {
    file: /^\/usr\/local\/orchestrator\/conf\/orchestrator\.conf\.json 600$/,
    because: "the login of Orchestrator's API, and the query for a demoted master",
  },
  {
    file: /^\/var\/lib\/hostkeel\/secret\.json 600$/,
    because: 'an agent starts with it while AWS is unreachable',
  },
  { file: /^\/var\/lib\/mysql\/\S+ 660$/, because: "the server's own tables, below a folder of mode 0750" },
];

const isAllowed = (leak: string): boolean =>
  allowed.some(({ file }) => leak.startsWith('file ') && file.test(leak.slice('file '.length)));

const since = '/etc/hostkeel/agent.yaml';
const traces = '/var/log/agent-trace';

let cluster: Cluster;

const traced = async (host: Host): Promise<void> => {
  await host.writeFile(`${traces}/.keep`, '');
  // -D: the agent stays the unit's main process, and the tracer is a grandchild.
  // Only the call in question stops it: a primary's agent has to be quick.
  const strace = `strace -D -q -ff --seccomp-bpf -e trace=execve -v -s 8192 -o ${traces}/t`;
  await serviceDropIn(host, 'trace', [
    'ExecStart=',
    `ExecStart=/usr/bin/${strace} /usr/bin/agent run`,
    // The sandbox forbids tracing.
    'SystemCallFilter=@debug',
    'CapabilityBoundingSet=CAP_SYS_PTRACE',
  ]);
};

/** The failures of the run: a secret that lacks a login, refused calls, a login that the server refuses. */
const formWithFailures = async (): Promise<void> => {
  const { aws, hosts, bed } = cluster;
  const { monitor: _, ...incomplete } = logins;
  await aws.world.rotateSecret(secretName, incomplete);
  await aws.faults.add({ service: 'secretsmanager', kind: 'denied', count: 2 });
  await aws.faults.add({ service: 'ssm', action: 'PutParameter', kind: 'error', status: 500, count: 2 });
  await aws.faults.add({ service: 'autoscaling', kind: 'throttle', count: 2 });
  await bed.bootAll();
  await until(
    'every host misses the login',
    async () => (await Promise.all(hosts.map(sentenceOf))).every((s) => s.includes('monitor')),
    async () => (await Promise.all(hosts.map(sentenceOf))).join('; '),
    180_000,
  );
  await aws.world.rotateSecret(secretName, logins);
  await untilConverged(hosts, 240_000);
};

const traceOf = (host: Host): Promise<string> =>
  host.run(['sh', '-c', `cat ${traces}/t.*`], { timeoutMs: 60_000 });

beforeAll(async () => {
  cluster = await layCluster({
    name: 'secrets',
    yaml: hurried(agentYaml),
    image: await installingImage(undefined, ['strace']),
  });
  const [first] = cluster.hosts;
  if (first === undefined) throw new Error('no host');
  await traced(first);
  await formWithFailures();
  // A login that the server refuses, so that its refusal is said everywhere where refusals are said.
  await sql(first, 'SET sql_log_bin = 0; ALTER USER IF EXISTS monitor ACCOUNT LOCK');
}, 900_000);

afterAll(async () => {
  await cluster?.down();
}, 120_000);

describe('secrets', () => {
  it('were used: the servers know the accounts, and the traced agent started programs', async () => {
    const [first] = cluster.hosts;
    if (first === undefined) throw new Error('no host');
    const trace = await traceOf(first);
    expect(trace).toMatch(/^execve\("\/usr\/bin\/systemctl"/m);
    expect(trace).toMatch(/^execve\("[^"]*agent"/m);
    const query =
      "SELECT COUNT(DISTINCT User) FROM mysql.global_priv WHERE User IN ('orchestrator','replication','monitor')";
    expect(await sql(first, query)).toBe('3');
  });

  it('appear in no file, process, journal or output but where they must', async () => {
    // Commands print the same on each replica: they are asked on the primary, and on the host with the refused login or one more.
    const writer = await primaryHostOf(cluster.hosts);
    const asked = [writer, cluster.hosts.find((host) => host !== writer)];
    for (const host of cluster.hosts) {
      const leaks = await (asked.includes(host) ? findLeaks : findStored)(host, values, since);
      expect({ host: host.name, leaks: leaks.filter((l) => !isAllowed(l)) }).toEqual({
        host: host.name,
        leaks: [],
      });
      expect(leaks.filter((l) => l.startsWith('file /etc/orchestrator-topology.cnf'))).toHaveLength(1);
    }
    await cluster.aws.assertNoUnknownActions();
    await cluster.aws.faults.assertDelivered();
  }, 240_000);

  it('are found by this search wherever they are planted', async () => {
    const [, host] = cluster.hosts;
    if (host === undefined) throw new Error('no host');
    const hex = Buffer.from(logins.monitor).toString('hex');
    const base64 = Buffer.from(`user:${logins.replication}:x`).toString('base64');
    const url = encodeURIComponent(logins.orchestrator);
    await host.writeFile('/usr/share/doc/planted', `x ${base64} y\n`);
    await host.writeFile('/run/planted', `password=${url}\n`, { mode: 0o600 });
    await host.writeFile(`${traces}/t.1`, `execve("/bin/true", ["true", "-p${hex}"], [])\n`);
    await host.run(['logger', '-t', 'planted', `login with ${apiPassword} failed`]);
    const sleeper = host.spawn(['sleep', '600'], { env: { PASSWORD: logins.peer } });
    const argument = host.spawn(['sh', '-c', 'sleep 600; true', `--key=${hex.toUpperCase()}`]);
    await until(
      'all six are found',
      async () => {
        const leaks = (await findStored(host, values, since)).filter((l) => !isAllowed(l));
        expect(leaks).toEqual(
          expect.arrayContaining([
            'file /usr/share/doc/planted 644',
            'file /run/planted 600',
            `file ${traces}/t.1 644`,
            'journal somewhere',
            'process sleep environ',
            'process sh cmdline',
          ]),
        );
        return true;
      },
      async () => (await findStored(host, values, since)).join('; '),
      30_000,
    ).finally(() => {
      sleeper.kill();
      argument.kill();
    });
  }, 180_000);
});
