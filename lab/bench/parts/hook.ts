/** What Orchestrator waits for in a failover: our hook, and what people write instead, each with one call to AWS. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { recovery } from '../../../test/support/hook/hook.ts';
import { startAwsIn } from '../../aws/in-bed.ts';
import {
  baseImage,
  createBed,
  type Host,
  type Image,
  step,
  withAgent,
  withPackages,
} from '../../bed/index.ts';
import { ensureBuild } from '../../build.ts';
import { agentNode, compareIn } from '../lab.ts';
import { type Comparison, type Contender, comparisonTable, pairwise } from '../measure.ts';
import type { Budget, Options, Part, Result } from '../part.ts';

const phase = ['--phase', 'post-master'];
const script = '/root/bench/hook.py';
const parameter = '/orders/writer';
const checkout = '/root/checkout';

/** As `npm run build` leaves it. The host has no Node in its PATH, so it gets one beside the programs. */
const layCheckout = async (host: Host): Promise<void> => {
  cpSync(await ensureBuild(), join(host.root, checkout, 'dist'), { recursive: true });
  await host.run(['install', agentNode, `${checkout}/dist/node`]);
};

/** As short as it can be. Debian 12's clients do not know AWS_ENDPOINT_URL. */
const boto3 = `import os
import boto3

ssm = boto3.client("ssm", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
ssm.put_parameter(Name="${parameter}", Value=os.environ["ORC_SUCCESSOR_HOST"], Type="String", Overwrite=True)
`;

/** Debian's own packages; undefined where they cannot be had. */
const withPeers = (image: Image): Promise<Image | undefined> =>
  withPackages(image, 'hook-peers', ['python3-boto3', 'awscli']).catch((error: unknown) => {
    console.error(String(error));
    return undefined;
  });

const contenders = (endpoint: string, env: NodeJS.ProcessEnv, hasPeers: boolean): readonly Contender[] => {
  const put = ['ssm', 'put-parameter', '--name', parameter, '--value', '10.77.0.12'];
  const peers: readonly Contender[] = [
    { name: 'bare Python, `python3 -c 0`', argv: ['python3', '-c', '0'] },
    { name: 'a hook with boto3: one `put_parameter`', argv: ['python3', script], env },
    {
      name: '`aws ssm put-parameter`',
      argv: ['aws', '--endpoint-url', endpoint, ...put, '--type', 'String', '--overwrite'],
      env,
    },
  ];
  return [
    { name: 'bare Node, `node -e 0`', argv: [agentNode, '-e', '0'] },
    { name: '`agent failover-hook`', argv: ['agent', 'failover-hook', ...phase], env },
    { name: 'the same without the launcher', argv: [agentNode, '/usr/lib/hostkeel/hook.cjs', ...phase], env },
    { name: 'the same from a checkout', argv: [`${checkout}/dist/agent`, 'failover-hook', ...phase], env },
    ...(hasPeers ? peers : []),
  ];
};

type Walls = readonly Pick<Comparison, 'name' | 'walls'>[];

/** How many times our hook's time each of the others takes, in the same round. The first are bare Node and three ways to call ours. */
export const againstHook = ([, hook, , , ...others]: Walls): string => {
  if (hook === undefined || others.length === 0) return 'boto3 and the aws CLI: not available here.';
  const words = others.map((r) => `${r.name} ${pairwise(r.walls, hook.walls).toFixed(1)} ×`);
  return `Against the hook's time: ${words.join(', ')}.`;
};

/** What is installed must not be slower than what was built. */
export const againstCheckout = ([, hook, , built]: Walls): Budget => ({
  what: 'the installed hook against one from a checkout',
  measured: pairwise(hook?.walls ?? [], built?.walls ?? []),
  allowed: 1.1,
  unit: '×',
});

const measure = async ({ rounds }: Options): Promise<readonly Result[]> => {
  const base = await baseImage();
  const peers = await step('image with boto3 and the aws CLI', () => withPeers(base));
  const bed = await createBed({ name: 'bench', image: await withAgent(peers ?? base) });
  try {
    const aws = await startAwsIn(bed);
    const host = await bed.addHost({ name: 'orders-1' });
    await host.boot('running');
    await host.writeFile(script, boto3);
    await layCheckout(host);
    const env = { ...recovery, ...aws.environment, AWS_DEFAULT_REGION: aws.environment['AWS_REGION'] };
    const rows = await compareIn(host, contenders(aws.endpoint, env, peers !== undefined), rounds);
    const puts = await aws.calls.count({ service: 'ssm', action: 'PutParameter' });
    if (peers !== undefined && puts < 2 * rounds) throw new Error(`${puts} calls came of 2 × ${rounds} runs`);
    await aws.stop();
    return [{ text: `${comparisonTable(rows)}\n\n${againstHook(rows)}`, budgets: [againstCheckout(rows)] }];
  } finally {
    await bed.down();
  }
};

export const hook: Part = {
  name: 'hook',
  title: 'The hook against others',
  about:
    'On a host of its own that has the package, with the environment of a recovery, AWS emulated beside it. Our hook makes no network call: it returns when the event is durable, and nothing that AWS does can hold it up. Its launcher does not wait for its Node, whose own time and memory are in the line below.',
  here: measure,
};
