/** The suites in the order in which they run, each with the minutes it may take on two cores. */

export interface Suite {
  readonly name: string;
  readonly minutes: number;
  readonly about: string;
  /** It takes too long for each change: it runs when it is named. */
  readonly onlyNamed?: true;
  /** argv of a tool whose exit code is the result, instead of a vitest project. */
  readonly tool?: readonly (readonly string[])[];
}

export const suites: readonly Suite[] = [
  {
    name: 'check',
    minutes: 1,
    about: 'types, lint, format',
    tool: [
      ['tsc', '--noEmit'],
      ['biome', 'check', '.'],
    ],
  },
  { name: 'unit', minutes: 2, about: 'pure code, architecture, golden files' },
  { name: 'contract', minutes: 3, about: 'one suite per port, on the fake and on the real adapter' },
  { name: 'conformance', minutes: 10, about: 'the Orchestrator in use against recordings of the real one' },
  { name: 'integration', minutes: 8, about: 'real MariaDB, AWS emulator, bed of systemd hosts' },
  { name: 'image', minutes: 4, about: 'images baked by the real Packer, and hosts that boot from them' },
  {
    name: 'pulsar',
    minutes: 6,
    about: 'Pulsar clusters on hosts: they form, grow, and come back from a power cut',
  },
  {
    name: 'pulsar-life',
    minutes: 13,
    about: 'a Pulsar cluster that loses a host under traffic, is changed, and lets one go',
    onlyNamed: true,
  },
  { name: 'forming', minutes: 4, about: 'clusters that form from blank hosts, and are left alone then' },
  { name: 'failover', minutes: 14, about: 'clusters that lose their writer' },
  { name: 'trouble', minutes: 12, about: 'what goes wrong around a host or a cluster, and crashes' },
];
