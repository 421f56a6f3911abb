/** The end of a run names what failed; what ran nothing, and what was skipped where nothing may be, did not pass. */
import { describe, expect, it } from 'vitest';
import { countReport, type Report } from '../../support/runner/report.ts';

const report = (more: Partial<Report>): Report => ({
  success: true,
  numPassedTests: 3,
  numFailedTests: 0,
  numPendingTests: 0,
  numTodoTests: 0,
  ...more,
});

const result = (more: object) => ({
  name: '/x/test/e2e/a.test.ts',
  status: 'failed',
  assertionResults: [],
  ...more,
});

describe("a suite's report", () => {
  it('names each test that failed, with its line and reason first', () => {
    const assertionResults = [
      {
        fullName: 'a host forms',
        status: 'failed',
        failureMessages: [
          '\u001b[31mError\u001b[39m: late\n  at until (/x/test/support/look.ts:3:1)\n  at /x/test/e2e/scenarios/b.ts:7:5',
        ],
      },
      { fullName: 'a host rests', status: 'passed' },
    ];
    const failed = report({ success: false, numFailedTests: 1, testResults: [result({ assertionResults })] });
    expect(countReport(failed, true)).toEqual({
      passed: 3,
      failed: 1,
      failures: ['test/e2e/scenarios/b.ts:7: Error: late\n    in: a host forms'],
    });
  });

  it('keeps the end of a long message, where a command has its error', () => {
    const failureMessages = [
      'verify: one\ntwo\nthree\nfour\nerror: killed\n\n    at /x/test/e2e/a.test.ts:4:1',
    ];
    const assertionResults = [{ fullName: 'it restores', status: 'failed', failureMessages }];
    const { failures } = countReport(report({ testResults: [result({ assertionResults })] }), true);
    expect(failures.join().split('\n    ')).toEqual([
      'test/e2e/a.test.ts:4: verify: one',
      ...['three', 'four', 'error: killed'],
      'in: it restores',
    ]);
  });

  it('adds the last lines of each host to a scenario that failed', () => {
    const meta = { hosts: { 'loss/orders-1': ['a', 'b', 'c', 'd'], 'loss/orders-2': ['e'] } };
    const assertionResults = [{ fullName: 'it opens', status: 'failed', failureMessages: ['late'], meta }];
    const { failures } = countReport(report({ testResults: [result({ assertionResults })] }), true);
    expect(failures.join().split('\n    ')).toEqual([
      'test/e2e/a.test.ts: late',
      'in: it opens',
      ...['b', 'c', 'd'].map((line) => `loss/orders-1: ${line}`),
      'loss/orders-2: e',
    ]);
  });

  it('counts a file that broke before its tests', () => {
    const broken = report({ success: false, testResults: [result({ message: 'no host\nat x.ts:2' })] });
    expect(countReport(broken, false)).toEqual({
      passed: 3,
      failed: 1,
      failures: ['test/e2e/a.test.ts: no host'],
    });
  });

  it('takes nothing that ran for a failure, and what was skipped only where that is strict', () => {
    expect(countReport(report({ numPassedTests: 0 }), false).failed).toBe(1);
    expect(countReport(report({ numPendingTests: 2 }), false)).toMatchObject({
      failed: 0,
      failures: ['2 skipped'],
    });
    expect(countReport(report({ numPendingTests: 2 }), true)).toMatchObject({
      failed: 2,
      failures: ['2 skipped, which counts as a failure'],
    });
  });
});
