/** The fault soak notices a forecast or a verdict that does not fit its trouble. */
import { expect, it } from 'vitest';
import { forecastFault, verdictFault } from '../../../../lab/soak/promises.ts';

const harmless = { name: 'a pool', isApplication: true } as const;
const breaking = { ...harmless, breaks: 'outside-acknowledger' } as const;
const premise = { name: 'outside-acknowledger', instance: 'i-1', because: '', remedy: '', accepted: false };
const promised = { survives: true, sentence: '' };
const withdrawn = { survives: false, failsOver: true, brokenPremises: [premise], sentence: '' } as const;

it('holds the forecast to the premise', () => {
  expect([forecastFault(promised, harmless), forecastFault(withdrawn, breaking)]).toEqual([
    undefined,
    undefined,
  ]);
  expect(forecastFault(promised, breaking)).toContain('not [outside-acknowledger]');
  expect(forecastFault(withdrawn, undefined)).toContain('not []');
  expect(forecastFault({ ...promised, survives: false }, harmless)).toContain('with a pool');
});

it('holds the verdict to it', () => {
  const whole = { kind: 'nothing-lost', because: '' } as const;
  const doubtful = { kind: 'may-be-lost', because: '', broken: [premise] } as const;
  expect([verdictFault(whole, harmless), verdictFault(doubtful, breaking)]).toEqual([undefined, undefined]);
  expect(verdictFault(whole, breaking)).toContain('nothing-lost');
  expect(verdictFault(doubtful, harmless, true)).toContain('may-be-lost');
});

it('allows a doubt without a broken premise only after a cancel', () => {
  const doubtful = { kind: 'may-be-lost', because: '' } as const;
  expect(verdictFault(doubtful, undefined, true)).toBeUndefined();
  expect(verdictFault(doubtful, undefined)).toContain('may-be-lost');
});
