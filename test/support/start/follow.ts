/** Following a page, and reading Terraform's plans. */
import { expect } from 'vitest';
import { stepOf } from '../../../lab/trial/page.ts';
import type { Reader } from './reader.ts';

/** … stands for anything. */
export const expectAnswers = (said: string, answers: readonly string[]): void => {
  const squeezed = (text: string): string => text.replaceAll(/ +/g, ' ');
  for (const line of answers) {
    const literal = squeezed(line).replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&');
    expect(squeezed(said)).toMatch(new RegExp(`^${literal.replaceAll('…', '.*')}$`, 'm'));
  }
};

/** Types the commands of a section, and finds the answers that it shows. `input` is for a command that asks. */
export const follow = async (reader: Reader, page: string, title: string, input = ''): Promise<string> => {
  const { commands, answers } = stepOf(page, title);
  const said = await reader.type(commands, input);
  expectAnswers(said, answers);
  return said;
};

interface Line {
  readonly type: string;
  readonly change: { readonly action: string; readonly resource: { readonly resource: string } };
  readonly diagnostic?: { readonly severity: string; readonly summary: string; readonly detail: string };
}

/** Runs `plan` or `apply`. Resources are named without their modules. */
export const outcomeOf = async (reader: Reader, command: string) => {
  const said = await reader.type(`terraform ${command} -json || true`);
  const lines = said
    .split('\n')
    .filter((line) => line.startsWith('{'))
    .map((line): Line => JSON.parse(line));
  const told = (severity: string): string[] =>
    lines.flatMap(({ diagnostic: one }) =>
      one?.severity === severity ? [`${one.summary}: ${one.detail}`] : [],
    );
  const errors = told('error');
  if (errors.length === 0) expect(lines.map(({ type }) => type)).toContain('change_summary');
  const those = (...actions: string[]): string[] =>
    lines
      .filter(({ type, change }) => type === 'planned_change' && actions.includes(change.action))
      .map(({ change }) => change.resource.resource)
      .sort();
  return {
    errors,
    warnings: told('warning'),
    destroyed: those('delete', 'replace'),
    updated: those('update'),
  };
};

export const changesOf = async (reader: Reader, command: string) => {
  const { warnings: _, ...changes } = await outcomeOf(reader, command);
  return changes;
};

interface Change {
  readonly actions: readonly string[];
  readonly after: Attributes;
}

/** All that a plan does, with each attribute before and after. */
export const planOf = async (reader: Reader, flags = '') => {
  const shown = await reader.type(`terraform plan ${flags} -out=plan >&2; terraform show -json plan`);
  const plan: {
    readonly resource_changes: readonly { readonly address: string; readonly change: Change }[];
    readonly output_changes: Readonly<Record<string, Change>>;
  } = JSON.parse(shown);
  const all = [
    ...plan.resource_changes.map(({ address, change }) => [address, change] as const),
    ...Object.entries(plan.output_changes),
  ];
  return new Map(all.filter(([, { actions }]) => actions.join() !== 'no-op'));
};

type Attributes = Readonly<Record<string, unknown>>;

interface Resource {
  readonly mode: string;
  readonly type: string;
  readonly instances: readonly { readonly attributes: Attributes }[];
}

/** What the provider has read back, by the type of resource. */
export const stateOf = async (reader: Reader): Promise<(type: string) => readonly Attributes[]> => {
  const resources: readonly Resource[] = JSON.parse(await reader.type('cat terraform.tfstate')).resources;
  return (type) =>
    resources
      .filter((one) => one.mode === 'managed' && one.type === `aws_${type}`)
      .flatMap(({ instances }) => instances.map(({ attributes }) => attributes));
};

/** For each port of the balancer, the hosts' port and health check, if the group is attached and the security groups let all of it pass. */
export const routes = async (reader: Reader): Promise<Readonly<Record<string, string>>> => {
  const state = await stateOf(reader);
  const [group] = state('autoscaling_group');
  const ingress = state('vpc_security_group_ingress_rule');
  const egress = state('vpc_security_group_egress_rule');
  const idOf = (name: string): string =>
    String(state('security_group').find((one) => String(one['name']).endsWith(name))?.['id']);
  const has = (rules: readonly Attributes[], own: string, other: string, port: unknown): boolean =>
    rules.some(
      (rule) =>
        rule['security_group_id'] === idOf(own) &&
        String(rule['referenced_security_group_id']).endsWith(idOf(other)) &&
        rule['from_port'] === Number(port),
    );
  const passes = (from: string, to: string, port: unknown): boolean =>
    has(egress, from, to, port) && has(ingress, to, from, port);
  const first = (blocks: unknown): Attributes => (blocks as Attributes[])[0] ?? {};
  return Object.fromEntries(
    state('lb_listener').map(({ port, default_action }) => {
      const target =
        state('lb_target_group').find(({ arn }) => arn === first(default_action)['target_group_arn']) ?? {};
      const check = first(target['health_check']);
      const isOpen =
        String(group?.['target_group_arns']).includes(String(target['arn'])) &&
        passes('clients', 'balancer', port) &&
        [target, check].every((one) => passes('balancer', 'hosts', one['port']));
      return [
        port,
        isOpen
          ? `${target['port']} if ${check['port']}${check['protocol'] === 'HTTP' ? check['path'] : ''}`
          : 'closed',
      ];
    }),
  );
};
