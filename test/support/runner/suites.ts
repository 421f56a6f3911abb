/** What the default run consists of, and what it may cost. */

/** From a blank clone, on two cores of a 2 GHz Xeon. */
export const budgetMinutes = 42;

/** How many scenarios run at once. */
export const lanes = 2;

/** What is fetched or built once for a machine (prepare.ts). */
export type Need = 'aws' | 'base' | 'build' | 'mariadb' | 'mysql' | 'postgresql' | 'pulsar';

/** The fast suites run first, one after another. */
export interface Suite {
  readonly name: string;
  readonly about: string;
  readonly needs: readonly Need[];
  /** Commands whose exit codes are the result, instead of a vitest project. */
  readonly tools?: readonly (readonly string[])[];
  /** Only these files of the project. */
  readonly files?: readonly string[];
}

export const typeChecks = [
  ['tsc', '--noEmit'],
  ['tsc', '-p', 'src/status/page/browser'],
] as const;

export const check: Suite = {
  name: 'check',
  about: 'types, lint, format',
  needs: [],
  tools: [...typeChecks, ['biome', 'check', '.']],
};

export const unit: Suite = { name: 'unit', about: 'pure code, architecture, golden files', needs: [] };

export const suites: readonly Suite[] = [
  check,
  unit,
  {
    name: 'contract',
    about: 'one suite per port, on the fake and on the real adapter',
    needs: ['aws', 'base'],
  },
];

/** The scenarios of the default run, with what is set up for them beside the fast suites. All others are long scenarios. */
export const defaultScenarios: ReadonlyMap<string, readonly Need[]> = new Map([
  ['e2e/journeys/mariadb', ['aws', 'build', 'mariadb']],
  ['e2e/journeys/mysql', ['aws', 'mysql']],
  ['e2e/journeys/postgresql', ['aws', 'postgresql']],
  ['e2e/journeys/pulsar', ['aws', 'pulsar']],
  ['e2e/services/shop', []],
  ['integration/checks/local', []],
  ['integration/checks/network', []],
  ['integration/mysql/released', ['build']],
  ['integration/mysql/standby', ['build']],
  ['integration/postgresql/migrations', []],
  ['integration/postgresql/moving-traps', []],
  ['integration/up/procfile', ['build']],
  ['integration/write-order', []],
]);
