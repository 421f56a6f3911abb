/** The clusters that stand behind docs/supported.md. Any two of its choices meet in one of them. */

export interface Combination {
  readonly store: 'ssm' | 'dynamodb';
  readonly hosts: 3 | 5;
  readonly orchestrator?: true;
}

const ssm = { store: 'ssm' } as const;
const dynamodb = { store: 'dynamodb' } as const;
const orchestrator = { orchestrator: true } as const;

export const plan = {
  'postgresql-15': [
    { ...ssm, hosts: 3 },
    { ...dynamodb, hosts: 5 },
  ],
  'postgresql-17': [
    { ...dynamodb, hosts: 3 },
    { ...ssm, hosts: 5 },
  ],
  'postgresql-18': [
    { ...ssm, hosts: 3 },
    { ...dynamodb, hosts: 5 },
  ],
  'mariadb-10.11': [
    { ...ssm, hosts: 3 },
    { ...dynamodb, hosts: 5, ...orchestrator },
  ],
  'mariadb-11.8': [
    { ...dynamodb, hosts: 3, ...orchestrator },
    { ...ssm, hosts: 5 },
  ],
  'mysql-8.4': [
    { ...ssm, hosts: 3, ...orchestrator },
    { ...dynamodb, hosts: 5 },
  ],
  'mysql-9.7': [
    { ...dynamodb, hosts: 3 },
    { ...ssm, hosts: 5, ...orchestrator },
  ],
} as const satisfies { readonly [series: string]: readonly Combination[] };
