/**
 * docs/reference/checks.md and metrics.md. Which checks and metrics a host has depends on its state, so they are read from their
 * declarations in the source: an object with their fields, or a call with the same as its first arguments.
 */
import { computed, literalOf, type Node, readNodes } from '../architecture/texts.ts';
import { code, markdownTable, page } from './markdown.ts';

/** Each use of the fields, with constants filled in, and both sides of a choice. */
const declarations = async (inFiles: RegExp, names: readonly string[]) => {
  const constants = new Map<string, string | undefined>();
  return (await readNodes(inFiles)).map(({ file, node }) => {
    const textOf = (value: Node = {}): string | undefined => {
      if (value.type === 'Identifier') return constants.get(`${file} ${value.name}`);
      if (value.type !== 'ConditionalExpression') return literalOf(value);
      return [value.consequent, value.alternate].map((side) => textOf(side) ?? computed).join(' / ');
    };
    if (node.id && node.init) constants.set(`${file} ${node.id.name}`, textOf(node.init));
    const field = (name: string) =>
      node.properties?.find(({ key }) => key?.name === name)?.value as Node | undefined;
    return { file, fields: names.map((name, at) => textOf(node.arguments?.[at] ?? field(name))) };
  });
};

const levels = ['process', 'listen', 'self', 'member', 'quorum', 'write'];

const headings: { readonly [folder: string]: string } = {
  common: 'several profiles',
  java: "Pulsar's servers",
  security: "Pulsar's servers",
  origin: "Pulsar's servers",
  tenants: 'broker',
  client: 'pulsar-client',
  proxy: 'pulsar-proxy',
  described: 'service',
  up: 'service',
  status: 'the cluster',
  engine: 'several profiles',
};

export const checksPage = async (): Promise<string> => {
  const found = await declarations(new RegExp(`'(${levels.join('|')})',`), [
    'check',
    'level',
    'expected',
    'doesNotProve',
  ]);
  const checks = found.flatMap(({ file, fields: [name, level = '', expected = computed, limit] }) => {
    if (!levels.includes(level) || name === undefined || limit === undefined) return [];
    const folder = /^src\/(?:services\/)?(?:pulsar\/)?(\w+)/.exec(file)?.[1] ?? '';
    return [{ heading: headings[folder] ?? folder, row: [code(name), level, expected, limit] }];
  });
  const groups = [...Map.groupBy(checks, ({ heading }) => heading)];
  return page('Health checks', [
    '`agent check` runs the checks that apply to this host, and `agent check --cluster` those of the cluster. Each ends as `pass`,\n' +
      '`degraded`, `fail` or `unknown`. "…" stands for a value of your host. A described service has [the checks that you give it](../services/checks.md).',
    'Beyond the tables, `tls` and `tokens` compare what a Pulsar server accepts with its options. `disks` and `certificates` sum up the\n' +
      'checks `disk`, `ledgers` and `certificate` of all hosts.',
    ...groups.flatMap(([heading, own]) => [
      `## Checks of ${heading}`,
      markdownTable(
        ['check', 'level', 'expects', 'a pass does not prove'],
        own.map(({ row }) => row).toSorted(),
      ),
    ]),
  ]);
};

export const metricsPage = async (): Promise<string> => {
  const rows = (await declarations(/\bhelp[:,] |\bgauge\(/, ['name', 'help'])).flatMap(({ fields }) => {
    const [name = '', help = ''] = fields;
    return /^[a-z_]+$/.test(name) && /^[A-Z\d].*\.$/.test(help) ? [[code(`hostkeel_${name}`), help]] : [];
  });
  return page('Metrics', [
    'Each agent serves those that apply to its host at `/metrics`, in the format of Prometheus. A name that ends in `_total` is a\ncounter; the others are gauges.',
    markdownTable(['metric', 'meaning'], rows.toSorted()),
  ]);
};
