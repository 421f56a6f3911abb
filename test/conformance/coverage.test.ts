/** Each recording of the real Orchestrator is replayed by a test, or has a reason why it is not. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { programUnderTest } from '../../lab/orchestrator/lab/orchestrator.ts';
import { recordingNames } from './recordings.ts';

/** Recordings that no test replays, and why. */
const notYet: { readonly [name: string]: string } = {
  'hooks-dead-master-semisync-one-replica-down-both-sides':
    'the successor hangs in its first commit for the whole semi-sync timeout: what is lost depends on MariaDB alone',
  'hooks-dead-master-semisync-one-replica-down-both-sides-no-promotion':
    'as both-sides; the rest of it is the recovery of a relay log by hand',
  'hooks-dead-master-semisync-one-replica-down-both-sides-no-promotion-relay-kept':
    'as both-sides; the rest of it is the recovery of a relay log by hand',
  'mariadb-relay-log-after-stop-slave': 'MariaDB alone, no Orchestrator takes part',
};

const titles = readdirSync(import.meta.dirname)
  .filter((name) => name.endsWith('.test.ts') && name !== 'coverage.test.ts')
  .map((name) => readFileSync(join(import.meta.dirname, name), 'utf8'))
  .join('\n');

/** A test replays a recording when its title begins with the recording's name. */
const replayed = (name: string): boolean =>
  new RegExp(`test(\\.for\\([^)]*\\)\\))?\\(\\s*['"][^'"]*\\b${name}(?![\\w-])`).test(titles);

describe('every recording', () => {
  test.for(recordingNames())('%s is replayed, or stands in the table with its reason', (name) => {
    expect(replayed(name) !== name in notYet, name).toBe(true);
  });

  test('the table names recordings only', () => {
    expect(Object.keys(notYet).filter((name) => !recordingNames().includes(name))).toEqual([]);
  });

  afterAll(async () => {
    const names = recordingNames();
    const { name } = await programUnderTest();
    const done = names.filter((n) => !(n in notYet)).length;
    console.log(`Orchestrator under test: ${name}\nrecordings replayed: ${done} of ${names.length}`);
    for (const [left, reason] of Object.entries(notYet)) console.log(`  not yet: ${left}: ${reason}`);
  });
});
