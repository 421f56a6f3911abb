/** The suites in the order in which they run, each with the minutes it may take on two cores. */

/** Whether the tests of this process include the variations (variation.ts). */
export const withVariations: boolean = process.env['HOSTKEEL_VARIATIONS'] === '1';

/** What is fetched or built once for a machine (prepare.ts). */
export type Need = 'aws' | 'mariadb' | 'mysql' | 'orchestrator' | 'pulsar';

export interface Suite {
  readonly name: string;
  readonly minutes: number;
  readonly about: string;
  /** It takes too long for each change: it runs when it is named. */
  readonly onlyNamed?: true;
  /** Part of `npm test -- quick`. */
  readonly quick?: true;
  /** It has variations. */
  readonly varies?: true;
  readonly needs?: readonly Need[];
  /** argv of a tool whose exit code is the result, instead of a vitest project. */
  readonly tool?: readonly (readonly string[])[];
}

const clusters = ['aws', 'mariadb', 'mysql', 'orchestrator'] as const;

export const suites: readonly Suite[] = [
  {
    name: 'check',
    minutes: 1,
    quick: true,
    about: 'types, lint, format',
    tool: [
      ['tsc', '--noEmit'],
      ['tsc', '-p', 'src/page/browser'],
      ['biome', 'check', '.'],
    ],
  },
  { name: 'unit', minutes: 3, quick: true, about: 'pure code, architecture, golden files' },
  {
    name: 'contract',
    minutes: 2,
    needs: ['aws'],
    about: 'one suite per port, on the fake and on the real adapter',
  },
  {
    name: 'conformance',
    minutes: 3,
    needs: ['orchestrator'],
    about: 'the Orchestrator in use against recordings of the real one',
  },
  {
    name: 'integration',
    minutes: 13,
    varies: true,
    needs: [...clusters, 'pulsar'],
    about: 'real MariaDB, AWS emulator, bed of systemd hosts',
  },
  { name: 'image', minutes: 2, about: 'images baked by the real Packer, and hosts that boot from them' },
  {
    name: 'services',
    minutes: 4,
    varies: true,
    about: 'described services and PostgreSQL on hosts without a cluster',
  },
  {
    name: 'pulsar',
    minutes: 3,
    varies: true,
    about: 'Pulsar clusters on hosts: they form, and come back from a power cut',
  },
  {
    name: 'pulsar-life',
    minutes: 13,
    about: 'a Pulsar cluster that loses a host under traffic, is changed, and lets one go',
    onlyNamed: true,
  },
  {
    name: 'forming',
    minutes: 3,
    varies: true,
    needs: clusters,
    about: 'clusters that form from blank hosts, and are left alone then',
  },
  { name: 'failover', minutes: 7, varies: true, needs: clusters, about: 'clusters that lose their writer' },
  {
    name: 'trouble',
    minutes: 11,
    varies: true,
    needs: clusters,
    about: 'what goes wrong around a host or a cluster, and crashes',
  },
];
