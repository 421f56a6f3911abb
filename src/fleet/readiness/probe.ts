/** Probes hosts with one command each: their agent if they have one, else their units and servers. */
import type { Host } from '../hosts.ts';
import type { Fleet } from '../port.ts';
import { allEnded, type Miss } from '../remote/dispatch.ts';
import { runJob, textOf } from '../remote/job.ts';
import { quoted } from '../text.ts';
import { checksOf, serverFunctions, titleOf } from './servers.ts';

/** The result of one command of the probe. */
export interface Answer {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** By question: `agent` (the state of its unit), those of `agentQuestions`, `unit COMPONENT` and the title of each server's check. */
export type Answers = ReadonlyMap<string, Answer>;

const agentQuestions = {
  check: 'agent check --format json',
  cluster: 'agent check --cluster --format json',
  status: 'agent status --format json',
  version: 'agent version --format json',
} as const;

export interface Probe {
  readonly questions: readonly (keyof typeof agentQuestions)[];
  /** The unit of a component, where the operator has named one. */
  readonly units: ReadonlyMap<string, string>;
}

/** The names that Pulsar's own deployment scripts and common packages give. */
const usualUnits: ReadonlyMap<string, readonly string[]> = new Map([
  ['zookeeper', ['zookeeper', 'pulsar.zookeeper', 'pulsar-zookeeper']],
  ['bookkeeper', ['bookkeeper', 'pulsar.bookkeeper', 'pulsar-bookkeeper', 'bookie']],
  ['broker', ['broker', 'pulsar.broker', 'pulsar-broker', 'pulsar']],
]);

/** Empty for a component that has no unit that we know. */
export const unitsOf = (component: string, named: Probe['units']): readonly string[] => {
  const unit = named.get(component);
  return unit === undefined ? (usualUnits.get(component) ?? []) : [unit];
};

export const componentsOf = ({ tags }: Host): readonly string[] =>
  (tags.get('component') ?? '').split(/[\s,]+/).filter((word) => word !== '');

/** A shell function that prints the state and name of the first of these units that is active, or else installed. */
export const unitFunction = `unit() {
  for u; do systemctl is-active -q -- "$u" && { echo "active $u"; return; }; done
  for u; do [ "$(systemctl show -p LoadState -- "$u")" != LoadState=not-found ] && { echo "$(systemctl is-active -- "$u") $u"; return; }; done
  echo "absent $*"
}`;

/** Each answer is four fields ended by NUL. */
const functions = `${unitFunction}
ask() { printf '%s\\0' "$1"; shift; { said=$("$@" 2>&1 >&3); code=$?; } 3>&1; printf '\\0%s\\0%s\\0' "$code" "$said"; }
${serverFunctions}`;

const scriptOf = (components: readonly string[], { questions, units }: Probe): string => {
  const bare = components.flatMap((name) => [
    `units=$(unit ${unitsOf(name, units).map(quoted).join(' ')})`,
    `ask ${quoted(`unit ${name}`)} printf %s "$units"`,
    ...checksOf(name).map((check) => `ask ${titleOf(check)} ${check.command}`),
  ]);
  return `${functions}
if command -v agent >/dev/null && { [ -e /etc/hostkeel/agent.yaml ] || systemctl is-active -q hostkeel.service; }; then
  ask agent systemctl is-active hostkeel.service
  ${questions.map((name) => `ask ${name} timeout 30 ${agentQuestions[name]}`).join('\n  ')}
else
  ${bare.join('\n  ') || ':'}
fi`;
};

export const parseAnswers = (text: string): Answers => {
  const fields = text.split('\0');
  return new Map(
    Array.from({ length: Math.floor(fields.length / 4) }, (_, n) => {
      const [name = '', stdout = '', code = '', stderr = ''] = fields.slice(4 * n, 4 * n + 4);
      return [name, { code: Number.parseInt(code, 10), stdout, stderr }];
    }),
  );
};

/** Calls `take` once for each host. A tag's value reaches a script only if it is a component that has a unit. */
export const probe = (
  fleet: Fleet,
  hosts: readonly Host[],
  request: Probe,
  take: (host: Host, answers: Answers | Miss) => void,
): Promise<void> => {
  const known = (host: Host): readonly string[] =>
    componentsOf(host).filter((name) => unitsOf(name, request.units).length > 0);
  const groups = Map.groupBy(hosts, (host) => scriptOf(known(host), request));
  return allEnded(
    [...groups].map(([script, group]) => {
      const byId = new Map(group.map((host) => [host.id, host]));
      const job = {
        argv: ['sh', '-c', script],
        seconds: 150,
        comment: 'hostkeel: look at the host',
        isReading: true,
      } as const;
      return runJob(fleet, [...byId.keys()], job, async (id, result) => {
        const host = byId.get(id);
        if (host !== undefined) take(host, result.miss ?? parseAnswers((await textOf(result))?.stdout ?? ''));
      });
    }),
  );
};
