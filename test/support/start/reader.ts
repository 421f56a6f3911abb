/** Somebody who follows a start page: one shell in a copy of the checkout, whose AWS account is the emulator. */
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { ensurePackages } from '../../../lab/apt.ts';
import { type Aws, startAws } from '../../../lab/aws/index.ts';
import type { Bed } from '../../../lab/bed/index.ts';
import { top } from '../../../lab/bed/paths.ts';
import { must, run } from '../../../lab/bed/run.ts';
import { ensureBuild } from '../../../lab/build.ts';
import { ensurePacker } from '../../../lab/image/packer.ts';
import { version } from '../../../packaging/programs.ts';
import { portOf } from '../contract/serve.ts';
import { cloudWatchBefore } from './cloudwatch.ts';
import { ec2Before } from './ec2.ts';
import { openEndpoints } from './endpoints.ts';
import { Groups } from './groups.ts';
import { Instances } from './instances.ts';
import { ensureTools, mirrorIn } from './tools.ts';

export interface Reader {
  readonly aws: Aws;
  readonly moto: string;
  readonly groups: Groups;
  readonly checkout: string;
  /** That of a new shell. */
  readonly env: Readonly<Record<string, string>>;
  /** The root of the instance that `boot` lays out. */
  readonly host: string;
  /** Answers stdout, and rejects when a command fails. Variables and the working directory stay for the next call. */
  type(commands: string, input?: string): Promise<string>;
  stop(): Promise<void>;
}

const freePort = async (): Promise<number> => {
  const server = createServer();
  const port = await portOf(server);
  await new Promise((resolve) => server.close(resolve));
  return port;
};

/** Only the files in git: somebody may have followed the page in this checkout, and their state is not ours to destroy. */
const checkoutIn = async (room: string): Promise<string> => {
  const checkout = join(room, 'checkout');
  const listed = await must(['git', 'ls-files', '-co', '--exclude-standard', 'packer'], { cwd: top });
  for (const file of listed.trim().split('\n')) {
    mkdirSync(dirname(join(checkout, file)), { recursive: true });
    cpSync(join(top, file), join(checkout, file), { recursive: true, verbatimSymlinks: true });
  }
  const commit =
    'git init -q; git add .; git -c user.name=reader -c user.email=reader@example.com commit -qm copy';
  await must(['sh', '-ec', commit], { cwd: checkout });
  return checkout;
};

/** Whatever is not addressed to the emulator is sent to it as a proxy, so nothing leaves this machine. */
const accountAt = (aws: Aws, moto: string, ec2: string): Readonly<Record<string, string>> => ({
  ...aws.environment,
  AWS_REGION: '',
  AWS_ENDPOINT_URL: moto,
  AWS_ENDPOINT_URL_EC2: ec2,
  AWS_ENDPOINT_URL_AUTO_SCALING: ec2,
  AWS_ENDPOINT_URL_ELASTIC_LOAD_BALANCING_V2: ec2,
  AWS_EC2_METADATA_DISABLED: 'true',
  HTTP_PROXY: moto,
  HTTPS_PROXY: moto,
  NO_PROXY: '127.0.0.1',
  CHECKPOINT_DISABLE: '1',
  TF_CLI_ARGS: '-no-color',
  // The provider's switch for its own tests. Without it, it sleeps for minutes to give AWS time.
  VCR_MODE: 'REPLAY_ONLY',
  VCR_PATH: aws.directory,
});

/** With a bed, the instances of its groups boot there, each with that much memory. */
export const startReader = async (bed?: Bed, memoryMb = 2_048): Promise<Reader> => {
  // This machine stands for a host, on which `agent doctor` looks for the backup tool.
  const programs = ensurePackages(['openssh-client', 'mariadb-backup', 'mariadb-client-core']).then(
    ensurePacker,
  );
  const [tools, build] = await Promise.all([ensureTools(), ensureBuild(), programs]);
  const room = mkdtempSync(join(tmpdir(), 'hostkeel-start-'));
  const host = join(room, 'host');
  const shell = join(room, 'shell');
  const checkout = await checkoutIn(room);
  writeFileSync(shell, `cd '${checkout}'\n`);
  const motoPort = await freePort();
  const aws = await startAws({ mode: 'loopback', motoPort, bed: bed?.name });
  const moto = `http://127.0.0.1:${motoPort}`;
  const groups = new Groups(moto);
  const instances =
    bed &&
    new Instances({ bed, memoryMb, aws, moto, groups, endpoints: await openEndpoints(bed, aws, moto) });
  const ec2 = ec2Before(moto, groups, instances);
  const cloudWatch = cloudWatchBefore(moto);
  const env = {
    ...accountAt(aws, moto, `http://127.0.0.1:${await portOf(ec2)}`),
    AWS_ENDPOINT_URL_CLOUDWATCH: `http://127.0.0.1:${await portOf(cloudWatch)}`,
    ...(bed && {
      AWS_ACCESS_KEY_ID: await aws.addUser({ name: 'reader' }),
      AWS_ENDPOINT_URL_SSM: aws.endpoint,
      AWS_ENDPOINT_URL_STS: aws.endpoint,
      START_BED: bed.name,
    }),
    PATH: `${join(import.meta.dirname, 'bin')}:${dirname(process.execPath)}:/usr/bin:/bin`,
    HOME: room,
    TF_CLI_CONFIG_FILE: mirrorIn(room, tools),
    // The provider is started a dozen times, and collects garbage for much of each start.
    GOGC: '400',
    START_TOOLS: tools,
    START_VERSION: version,
    START_NODE: process.execPath,
    START_BUILD: build,
  };
  return {
    aws,
    moto,
    groups,
    checkout,
    env,
    host,
    type: async (commands, input = '') => {
      const script = `. "$0"\n${commands}\n{ export -p | grep -v '^declare -[a-z]*r'; printf 'cd %q\\n' "$PWD"; } >"$0"`;
      const argv = ['bash', '--norc', '-aeu', '-o', 'pipefail', '-c', script, shell];
      const { code, stdout, stderr } = await run(argv, { env, input, timeoutMs: 1_500_000 });
      if (code !== 0) throw new Error(`exit ${code} of\n${commands}\n${stdout.slice(-2000)}\n${stderr}`);
      return stdout;
    },
    stop: async () => {
      for (const server of [ec2, cloudWatch]) server.close().closeAllConnections();
      instances?.close();
      await aws.stop();
      rmSync(room, { recursive: true, force: true });
    },
  };
};
