/** Fuzz targets: what comes from database servers, Orchestrator, checked applications, and hosts of a fleet. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import type * as z from 'zod';
import { parseListing } from '../../../src/fleet/files/pull.ts';
import { parseAnswers } from '../../../src/fleet/readiness/probe.ts';
import { checksIn, statusIn, versionIn } from '../../../src/fleet/readiness/reports.ts';
import { parseJobSummary } from '../../../src/fleet/remote/job.ts';
import { formatSet, parseGtidSet } from '../../../src/lib/gtid-set.ts';
import { parseJson } from '../../../src/lib/json.ts';
import { parseWindow, showWindow, windowAt } from '../../../src/model/maintenance.ts';
import { parseJsonPath, valueAtPath } from '../../../src/services/described/checks/json-path.ts';
import { parseGrantee } from '../../../src/services/mysql/contents/privileges.ts';
import { parseBinlogState } from '../../../src/services/mysql/gtid/mariadb-state.ts';
import {
  instancesSchema,
  nodeSchema,
  raftStatusSchema,
  recoveriesSchema,
} from '../../../src/services/orchestrator/api.ts';
import { overviewIn } from '../overview/states.ts';
import { answerOf } from '../recordings/read.ts';
import type { Target, Targets } from './target.ts';

const recorded = (path: string) =>
  answerOf(
    'raft-endpoints',
    `/api/${path}`,
    ({ status, json }) => status === 200 && JSON.stringify(json ?? 0).length > 4,
  ).json;

/** Of a recorded answer, only the fields that the schema reads are kept, so that the damage hits those. */
const apiTarget = (
  schema: z.ZodType<object>,
  path: string,
  sample = schema.parse(recorded(path)),
): Target => ({
  samples: [sample],
  read: (input) => schema.safeParse(parseJson(String(input))).success,
});

const uuid = '3e11fa47-71ca-11e1-9e33-c80aa9429562';
const sum = createHash('sha256').update('abc').digest('hex');

export const serviceTargets: Targets = {
  'mysql: GTID set': {
    samples: [`${uuid}:1-4:7:9-12:tag:3,\n${uuid.replace('3', '4')}:5`],
    read: (input) => {
      const set = parseGtidSet(String(input));
      if (set !== undefined) assert.deepEqual(parseGtidSet(formatSet(set)), set);
      return set;
    },
  },
  'mysql: GTIDs of MariaDB': {
    samples: ['0-1-5,0-2-17,1-1-3'],
    read: (input) => parseBinlogState(String(input)),
  },
  'mysql: grantee': { samples: ["'app'@'10.%'"], read: (input) => parseGrantee(String(input)) },
  'orchestrator: raft': apiTarget(raftStatusSchema, 'raft-status'),
  'orchestrator: servers': apiTarget(instancesSchema, 'all-instances'),
  'orchestrator: recoveries': apiTarget(recoveriesSchema, 'audit-recovery'),
  'orchestrator: health': apiTarget(nodeSchema, 'health', Object(recorded('health'))),
  'checks: JSON answer': {
    samples: [{ parts: [{ state: 'up' }] }],
    read: (input) => valueAtPath(parseJson(String(input)), parseJsonPath('parts[0].state') ?? []) === 'up',
  },
  'fleet: summary of a job': {
    samples: [`0 3 3 ${sum}\nYWJj`, `- 3 900000 ${sum}\n`],
    read: (input) => parseJobSummary(String(input), { kind: 'failed', because: 'cut' }),
  },
  'fleet: list of files': {
    samples: [`3 644 ${sum} /var/log/a/b\0`],
    read: (input) => {
      const files = parseListing(String(input), '/var/log', '/into');
      for (const { local } of files ?? []) assert.match(local, /^\/into\/log(\/|$)/);
      return files;
    },
  },
  'a maintenance window': {
    samples: ['sun:23:00-mon:01:00', '03:00-04:00'],
    read: (input) => {
      const window = parseWindow(String(input));
      return window && showWindow(windowAt(window, 0));
    },
  },
  'fleet: answers of a probe': {
    samples: [['agent', 'active', '0', '', ''].join('\0')],
    read: (input) => parseAnswers(String(input)).has('agent'),
  },
  'fleet: reports': {
    samples: [
      {
        verdicts: [{ service: 'a', check: 'b', level: 'self', outcome: 'pass', because: 'c' }],
        version: '1',
      },
      { converged: true, sentence: 'a', members: {}, stages: [], pending: [], cluster: overviewIn() },
    ],
    read: (input) =>
      [checksIn, statusIn, versionIn]
        .map((read) => read({ code: 0, stdout: String(input), stderr: '' }))
        .some(Boolean),
  },
};
