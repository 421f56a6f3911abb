/** The verbs of the bed's command line, each with its line of help. */

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mountBackupDisk } from './backup-disk.ts';
import { attachBed } from './bed.ts';
import { cleanCache } from './clean.ts';
import { fault, faults, mend } from './cli-faults.ts';
import { hints, showHosts, up } from './cli-up.ts';
import { parse, UsageError } from './cli-usage.ts';
import { readRecord, recordedBeds } from './record.ts';
import { alone, sweepBed, sweepLeftovers } from './sweep.ts';
import type { Bed } from './types.ts';

interface Command {
  readonly usage: string;
  readonly about: string;
  run(args: readonly string[]): Promise<number>;
}

const terminal = (): Record<string, string> =>
  process.env['TERM'] === undefined ? {} : { TERM: process.env['TERM'] };

const exitOf = async (child: ChildProcess): Promise<number> => (await once(child, 'close'))[0] ?? 1;

/** Options stand before the host; everything after `--` is the command. */
const exec = async (args: readonly string[]): Promise<number> => {
  const dashes = args.indexOf('--');
  const { values, positionals } = parse(
    'exec',
    dashes < 0 ? args : args.slice(0, dashes),
    {},
    dashes < 0 ? Number.POSITIVE_INFINITY : 1,
  );
  const command = dashes < 0 ? positionals.slice(1) : args.slice(dashes + 1);
  const [host] = positionals;
  if (host === undefined)
    throw new UsageError('exec needs a host: npm run bed -- exec host1 -- systemctl status');
  const bed = attachBed(values.name);
  const child = bed
    .host(host)
    .spawn(command.length > 0 ? command : ['bash', '--login'], { inherit: true, env: terminal() });
  return exitOf(child);
};

const awsOf = async (bed: Bed) => {
  const { attachAwsIn } = await import('./cli-cluster.ts');
  return attachAwsIn(bed).catch((cause: unknown) => {
    throw new Error(`bed ${bed.name} has no AWS. Remedy: make one with npm run bed -- up --cluster`, {
      cause,
    });
  });
};

/** Only a --name that stands first is the bed's. */
const agent = async (args: readonly string[]): Promise<number> => {
  const own = args[0] === '--name' ? 2 : 0;
  const bed = attachBed(parse('agent', args.slice(0, own), {}, 0).values.name);
  const { startAsOperator } = await import('./cli-cluster.ts');
  const aws = await awsOf(bed);
  const shell = { inherit: true, env: terminal(), cwd: process.env['INIT_CWD'] ?? process.cwd() };
  return exitOf(await startAsOperator({ bed, aws }, args.slice(own), shell));
};

const secret = async (args: readonly string[]): Promise<number> => {
  const { values, positionals } = parse('secret', args, {}, 2);
  const [key, value] = positionals;
  if (key === undefined)
    throw new UsageError('secret needs a key: npm run bed -- secret billing S3cret-billing');
  const bed = attachBed(values.name);
  const { world } = await awsOf(bed);
  const { readSecret } = await import('./cli-cluster.ts');
  const { name, keys } = await readSecret(bed, world);
  if (value !== undefined) await world.rotateSecret(name, { ...keys, [key]: value });
  else if (key in keys) console.log(keys[key]);
  else throw new Error(`${name} has no key ${key}. It has: ${Object.keys(keys).join(', ')}`);
  return 0;
};

const replace = async (args: readonly string[]): Promise<number> => {
  const { values, positionals } = parse('replace', args, { 'same-address': { type: 'boolean' } }, 1);
  const [name] = positionals;
  if (name === undefined) throw new UsageError('replace needs a host: npm run bed -- replace orders-1');
  const bed = attachBed(values.name);
  const lost = bed.host(name);
  const aws = await awsOf(bed);
  const { laySuccessor } = await import('./cli-cluster.ts');
  await lost.pullPlug();
  await bed.heal(name);
  const host = await laySuccessor({ bed, aws }, lost, values['same-address'] ? lost.address : undefined);
  await mountBackupDisk(bed, host);
  await host.boot();
  console.log(`${name} is terminated, and ${host.name} has booted at ${host.address} with blank disks`);
  console.log(hints(bed.name, `${host.name} -- agent status --watch`));
  return 0;
};

const image = async (args: readonly string[]): Promise<number> => {
  const options = { bad: { type: 'boolean' }, untagged: { type: 'boolean' } } as const;
  const { name, bad = false, untagged } = parse('image', args, options, 0).values;
  const bed = attachBed(name);
  const aws = await awsOf(bed);
  const { registerImage } = await import('./cli-cluster.ts');
  const id = await registerImage({ bed, aws }, { bad, ...(untagged && { tags: {} }) });
  await aws.world.setLaunchImage('orders', id);
  console.log(id);
  console.error(`to roll it out: npm run bed -- agent --name ${name} fleet image --group orders --to ${id}`);
  return 0;
};

const logs = async (args: readonly string[]): Promise<number> => {
  const { values, positionals } = parse('logs', args, {}, 2);
  const [host, unit] = positionals;
  if (host === undefined)
    throw new UsageError('logs needs a host: npm run bed -- logs host1 hostkeel.service');
  process.stdout.write(await attachBed(values.name).host(host).journal(unit));
  return 0;
};

const list = async (args: readonly string[]): Promise<number> => {
  parse('list', args, {}, 0);
  const names = recordedBeds();
  if (names.length === 0) console.log('no beds on this machine; make one: npm run bed -- up');
  for (const name of names) {
    const record = readRecord(name);
    console.log(
      `bed ${name}: ${record?.detached === true ? 'stays until down' : `of process ${record?.owner.pid ?? 'unknown'}`}`,
    );
    if (record !== undefined) console.log(showHosts(attachBed(name)).replaceAll(/^/gm, '  '));
  }
  return 0;
};

const down = async (args: readonly string[]): Promise<number> => {
  const { name } = parse('down', args, {}, 0).values;
  const wasThere = recordedBeds().includes(name);
  await alone(async () => {
    await sweepBed(name);
    await sweepLeftovers();
  });
  const others = recordedBeds();
  const left = others.length === 0 ? '' : `; there are: ${others.join(', ')}`;
  console.log(wasThere ? `bed ${name} is gone` : `no bed ${name}, nothing to end${left}`);
  return 0;
};

const clean = async (args: readonly string[]): Promise<number> => {
  parse('clean', args, {}, 0);
  for (const line of await cleanCache()) console.log(line);
  return 0;
};

export const commands: Readonly<Record<string, Command>> = {
  up: {
    usage:
      'up [--hosts N] [--memory MiB] [--image base|mariadb | --cluster [--server mariadb|postgresql|pulsar] [--backups]]',
    about:
      'boot a bed and leave it running (default 3 hosts, 1024 MiB or 2048 for pulsar, mariadb): blank, or a formed cluster with AWS',
    run: up,
  },
  exec: { usage: 'exec HOST [-- COMMAND …]', about: 'run a command in a host, or a shell', run: exec },
  agent: {
    usage: 'agent ARGUMENT …',
    about: 'run the agent as an operator who is on no host: agent status --group orders',
    run: agent,
  },
  logs: { usage: 'logs HOST [UNIT]', about: 'print the journal of a host, even if it is off', run: logs },
  fault: {
    usage: 'fault HOST KIND [--disk PATH] [--rate MB/s] [--from HOST]',
    about: `begin a fault: ${Object.keys(faults).join(', ')}`,
    run: fault,
  },
  mend: { usage: 'mend HOST', about: "end the host's faults, and boot it if it is off", run: mend },
  replace: {
    usage: 'replace HOST [--same-address]',
    about: "terminate a cluster's host, and boot a blank one in its place",
    run: replace,
  },
  image: {
    usage: 'image [--bad] [--untagged]',
    about:
      "register a new image for a cluster's launch template, and print its id; a bad one's agent never starts",
    run: image,
  },
  secret: {
    usage: 'secret KEY [VALUE]',
    about: "print one key of a cluster's secret, or set it",
    run: secret,
  },
  list: { usage: 'list', about: 'list all beds of this machine and their hosts', run: list },
  down: { usage: 'down', about: 'remove the bed, and the leftovers of killed runs', run: down },
  clean: {
    usage: 'clean',
    about: 'remove images and saved clusters that nothing used for a week',
    run: clean,
  },
};

export const help = (): string =>
  [
    'npm run bed -- COMMAND [--name BED]      real systemd hosts to look around in; the bed is called dev by default',
    '',
    ...Object.values(commands).map(({ usage, about }) => `  ${usage.padEnd(66)} ${about}`),
    '',
    ...Object.entries(faults).map(([name, { about }]) => `  ${name.padEnd(10)} ${about}`),
    '',
    "A cluster's hosts have a disk for the data, one for /var/lib/hostkeel, and one for the rest. --disk defaults to the data's.",
    "Pulsar's data has three: /ledgers, which is the default, /journal and /var/lib/zookeeper.",
    `Images are built once under .cache/ (or HOSTKEEL_CACHE). Needs root and Debian 12 or 13; missing packages are installed.`,
  ].join('\n');
