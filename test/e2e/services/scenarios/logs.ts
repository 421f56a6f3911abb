/** The example syslog-ng.yaml on a cluster, judged by what a server of syslog over TLS receives. */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { parse } from 'yaml';
import { baseImage, type Host, packageFiles, withRepository } from '../../../../lab/bed/index.ts';
import { top } from '../../../../lab/bed/paths.ts';
import { must } from '../../../../lab/bed/run.ts';
import { agentYaml, hurried, postgresqlYaml, withoutOrchestrator } from '../../../../lab/cluster/cluster.ts';
import { clusterImage } from '../../../../lab/cluster/images.ts';
import { sql, untilAnswered } from '../../../../lab/cluster/look.ts';
import { primaryHostOf } from '../../../../lab/cluster/standing.ts';
import { beginJourney, configure, endJourney, form, life, roles } from '../../../support/journey/database.ts';
import { patiently } from '../../../support/postgresql/cluster.ts';

const servers = {
  mariadb: {
    yaml: withoutOrchestrator(agentYaml, 'settings: { slow_query_log: true, long_query_time: 1 }'),
    slow: "SELECT SLEEP(1.2),\n'card-4711'",
    slowLine: /mysql-slow - orders - # User@Host: .* Query_time: 1\.\d+ .* SELECT SLEEP\(1\.2\), 'card-4711'/,
    serverLine: /mariadbd - orders - .*ready for connections/,
  },
  postgresql: {
    yaml: `${postgresqlYaml}      settings: { log_min_duration_statement: 1s }\n`,
    slow: "SET log_min_duration_statement = '1s'; SELECT pg_sleep(1.2), 'card-4711'",
    slowLine: /db - orders - .*duration: 1\d+\.\d+ ms .*SELECT pg_sleep\(1\.2\), 'card-4711'/,
    serverLine: /db - orders - .*ready to accept/,
  },
};

const target = 'sink.test';

const sinkProgram = `const [, address, identity, file] = process.argv;
const pem = fs.readFileSync(identity);
tls.createServer({ key: pem, cert: pem }, (socket) =>
  readline.createInterface(socket).on('line', (line) => fs.appendFileSync(file, line + '\\n')).on('error', () => {}),
).listen(6514, address, () => console.log('listening'))`;

const inBed = (name: string): string => join(life.cluster.bed.directory, name);
const received = (): string => readFileSync(inBed('received'), 'utf8');

/** Makes a file with a key and a certificate for each name. Returns the certificate of their authority. */
const makeIdentities = async (...names: readonly string[]): Promise<string> => {
  const make = (name: string, more = ''): Promise<string> =>
    must(`openssl req -x509 -newkey rsa:2048 -nodes -keyout - -subj /CN=${name} ${more}`.trim().split(' '));
  const authority = await make('authority');
  writeFileSync(inBed('authority'), authority);
  for (const name of names)
    writeFileSync(
      inBed(name),
      await make(name, `-CA ${inBed('authority')} -addext subjectAltName=DNS:${name}`),
    );
  return authority.slice(authority.indexOf('-----BEGIN CERTIFICATE'));
};

let sink: ChildProcess;
let sinkSaid = '';

const startSink = async (name = target): Promise<void> => {
  const { bed } = life.cluster;
  sinkSaid = '';
  sink = bed.spawnInNamespace([
    process.execPath,
    '-e',
    sinkProgram,
    bed.address,
    inBed(name),
    inBed('received'),
  ]);
  sink.stdout?.on('data', (chunk) => {
    sinkSaid += chunk;
  });
  await expect.poll(() => sinkSaid, patiently).toContain('listening');
};

/** Syslog has no acknowledgements, so lines can be lost until the hosts have noticed. */
const stopSink = async (): Promise<void> => {
  const since = `--since=@${Math.floor(Date.now() / 1_000)}`;
  sink.kill();
  await once(sink, 'exit');
  for (const host of life.hosts) {
    const noticed = async (): Promise<string> => {
      await write(host, 'probe', 1);
      return host.run(['journalctl', since, '-u', 'hostkeel-syslog-ng']);
    };
    await expect.poll(noticed, patiently).toContain('Syslog connection failed');
  }
};

/** Lines of 1 kB, from a unit that stays until the journal has read them. */
const write = async (host: Host, word: string, count: number, unit = 'hostkeel-test'): Promise<void> => {
  const lines = `seq -f '${word}-%g ${'x'.repeat(1_000)}' ${count}; journalctl --sync`;
  await host.run(['systemd-run', '--wait', '--collect', `--unit=${unit}`, 'sh', '-c', lines]);
};

const countOf = (word: string): number => new Set(received().match(new RegExp(` ${word}-\\d+ `, 'g'))).size;

const diskKb = async (host: Host): Promise<number> =>
  Number.parseInt(await host.run(['du', '-sk', '/var/lib/hostkeel-syslog-ng']), 10);

const ofShipper = async (host: Host, property: string): Promise<string> =>
  (await host.run(['systemctl', 'show', '--value', '-p', property, 'hostkeel-syslog-ng'])).trim();

export const logScenarios = (server: keyof typeof servers): void => {
  const { yaml, slow, slowLine, serverLine } = servers[server];
  const step = beginJourney({
    name: `logs-${server.slice(0, 5)}`,
    server,
    yaml: hurried(yaml, 'cycle: 6s'),
    image: async () => {
      const image = await clusterImage(undefined, server);
      const base = await baseImage(server === 'postgresql' ? 'debian-13' : 'debian-12');
      const debs = await packageFiles(base, ['syslog-ng-core', 'ca-certificates', 'logrotate']);
      return withRepository(image, debs);
    },
  });

  step(
    "the agent's and the server's lines arrive, also those from before the shipper, and no others",
    async () => {
      writeFileSync(inBed('received'), '');
      const authorities = await makeIdentities(target, 'other.test');
      await startSink();
      await form();
      for (const host of life.hosts) {
        await host.writeFile('/etc/sink.pem', authorities);
        await host.run(['sh', '-c', `echo '${life.cluster.bed.address} ${target}' >>/etc/hosts`]);
      }
      const example = parse(readFileSync(join(top, 'examples/syslog-ng.yaml'), 'utf8'));
      Object.assign(example.services['syslog-ng'].options.vars, { target, authorities: '/etc/sink.pem' });
      await configure('syslog-ng', example);
      for (const host of life.hosts) {
        await expect
          .poll(received, patiently)
          .toMatch(new RegExp(`^<\\d+>1 \\S+ ${host.name} ${serverLine.source}`, 'm'));
        await expect
          .poll(received, patiently)
          .toMatch(new RegExp(`${host.name} (agent|hostkeel) - orders - `));
        await expect
          .poll(received, patiently)
          .toMatch(new RegExp(`${host.name} systemd - orders - Started hostkeel.service`));
        expect((await host.exec(['systemctl', 'is-active', 'syslog-ng'])).stdout).toBe('inactive\n');
      }
      const [primary] = await roles();
      await write(primary, 'foreign', 1, 'other');
      await write(primary, 'own', 1);
      await expect.poll(() => countOf('own'), patiently).toBe(1);
      expect(countOf('foreign')).toBe(0);
      await untilAnswered(primary, ['plan', '--detailed-exitcode'], 0, '');
    },
  );

  step('a slow statement arrives with its values', async () => {
    await sql((await roles())[0], slow);
    await expect.poll(received, patiently).toMatch(slowLine);
  });

  if (server === 'mariadb')
    step("the slow log is emptied when it is large, and MySQL's error log is read", async () => {
      const [primary] = await roles();
      const rotate = 'logrotate -f /etc/logrotate.d/hostkeel-slow-log; cat /var/lib/mysql/*-slow.log*';
      expect(await primary.run(['sh', '-ec', rotate])).not.toContain('card-4711');
      await sql(primary, slow.replace('4711', '4712'));
      await expect.poll(received, patiently).toContain('card-4712');
      await primary.writeFile('/var/log/mysql/error.log', '[ERROR] [MY-012345] written to a file\n');
      await expect.poll(received, patiently).toMatch(/mysql-error - orders - \[ERROR\] \[MY-012345\]/);
    });

  step('lines outlast an outage and a restart, and go to no server of another name', async () => {
    const [primary] = await roles();
    await stopSink();
    await write(primary, 'kept', 600);
    await primary.run(['systemctl', 'restart', 'hostkeel-syslog-ng']);
    await startSink('other.test');
    await expect
      .poll(() => primary.journal('hostkeel-syslog-ng'), patiently)
      .toMatch(/certificate verify failed|does not match/);
    sink.kill();
    await once(sink, 'exit');
    expect(countOf('kept')).toBe(0);
    await startSink();
    await expect.poll(() => countOf('kept'), patiently).toBe(600);
  });

  step('a long outage takes no disk and little memory, holds up no failover, and loses no line', async () => {
    const [old, one, other] = await roles();
    const pid = await ofShipper(one, 'MainPID');
    const heapKb = async (): Promise<number> =>
      Number(/RssAnon:\s+(\d+)/.exec(await one.run(['cat', `/proc/${pid}/status`]))?.[1]);
    const beforeKb = await heapKb();
    await stopSink();
    const count = 10_000;
    for (const host of [one, other]) await write(host, `flood-${host.name}`, count);
    await untilAnswered(one, ['status'], 0, 'is healthy');

    const lost = Date.now();
    await old.pullPlug();
    await life.load.untilAcknowledged(lost + 1_000, [one, other]);
    expect(await primaryHostOf([one, other])).not.toBe(old);
    for (const host of [one, other]) expect(await diskKb(host)).toBeLessThan(100);
    // Each host has 10 MB to send.
    expect((await heapKb()) - beforeKb).toBeLessThan(4_000);

    await startSink();
    for (const host of [one, other])
      await expect
        .poll(() => countOf(`flood-${host.name}`), { timeout: 300_000, interval: 2_000 })
        .toBe(count);
    expect(await ofShipper(one, 'MainPID')).toBe(pid);
    await old.boot();
    await roles();
    await expect.poll(received, patiently).toContain('MARK');
  });

  endJourney();
};
