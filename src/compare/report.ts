/** The result of `agent compare`, as JSON and as text. Pure. */

import { someNames } from '../lib/some-names.ts';
import { counted } from '../lib/style.ts';
import { agreedOn, type Findings } from '../model/comparison.ts';

export interface ReplicaResult extends Findings {
  readonly instance: string;
  readonly name: string;
  /** `incomplete`: no difference was found, but something was not compared. `delayed`: it stays behind on purpose, and is left out. */
  readonly result: 'equal' | 'differs' | 'incomplete' | 'delayed';
}

export interface CompareReport {
  readonly schema: 'hostkeel/compare/1';
  readonly result: 'equal' | 'differs' | 'incomplete';
  /** The name of the member with which the others were compared. */
  readonly primary: string;
  readonly replicas: readonly ReplicaResult[];
  /** The tables and databases in which the replicas agree with each other, and not with the primary. */
  readonly unlogged: readonly string[];
}

export const nothingCompared = (failure: string): Findings => ({
  equalTables: 0,
  differences: [],
  uncompared: [],
  failure,
});

export const resultOf = ({ differences, uncompared, failure }: Findings): CompareReport['result'] => {
  if (differences.length > 0) return 'differs';
  return uncompared.length > 0 || failure !== undefined ? 'incomplete' : 'equal';
};

export const compareReport = (primary: string, replicas: readonly ReplicaResult[]): CompareReport => {
  const has = (result: ReplicaResult['result']): boolean => replicas.some((one) => one.result === result);
  const telling = replicas.filter(({ result }) => result === 'equal' || result === 'differs');
  const otherwise = has('incomplete') || !has('equal') ? 'incomplete' : 'equal';
  return {
    schema: 'hostkeel/compare/1',
    result: has('differs') ? 'differs' : otherwise,
    primary,
    replicas,
    unlogged: agreedOn(telling.map(({ differences }) => differences)),
  };
};

/** A name may hold characters that would move a terminal's cursor. */
const printable = (text: string): string => text.replaceAll(/\p{Cc}/gu, '?');

const linesOf = (replica: ReplicaResult, primary: string): readonly string[] => {
  const { name, result, equalTables, differences, uncompared, failure } = replica;
  const headings = {
    equal: `${name} is equal to the primary ${primary}: ${counted(equalTables, 'table')}`,
    differs: `${name} differs from the primary ${primary}; equal: ${counted(equalTables, 'table')}`,
    incomplete: `${name} is not proved equal to the primary ${primary}; equal: ${counted(equalTables, 'table')}`,
    delayed: `${name} is not compared: it is the delayed replica`,
  };
  return [
    headings[result],
    ...differences.map((one) => `  ${one.name}: ${one.because}`),
    ...uncompared.map((one) => `  ${one.name}: not compared: ${one.because}`),
    ...(failure === undefined ? [] : [`  the comparison did not reach its end: ${failure}`]),
  ];
};

const adviceOf = ({ replicas, unlogged, primary }: CompareReport): readonly string[] => {
  const differing = replicas.filter(({ result }) => result === 'differs').map(({ name }) => name);
  if (differing.length === 0) return [];
  const cause = [
    `The replicas agree with each other on ${someNames(unlogged)}: ${primary} has changes that no binary log has.`,
    'A failover would lose them. Rebuild the replicas, one after the other.',
  ];
  return [
    '',
    ...(unlogged.length > 0 ? cause : []),
    ...differing.map((name) => `remedy: on ${name}: agent rebuild --yes`),
  ];
};

export const compareText = (report: CompareReport): string =>
  [...report.replicas.flatMap((replica) => linesOf(replica, report.primary)), ...adviceOf(report)]
    .map(printable)
    .join('\n');
