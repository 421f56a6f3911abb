/** The verdicts of the forecasting checks over given readings of a PostgreSQL server. */
import { limits } from '../../../src/services/common/forecast/limits.ts';
import { sequencesVerdict } from '../../../src/services/common/forecast/verdicts.ts';
import type { Outlook } from '../../../src/services/postgresql/forecast/outlook.ts';
import { outlookVerdicts } from '../../../src/services/postgresql/forecast/verdicts.ts';

export const agedBy = (xidAge: number): Pick<Outlook, 'oldest'> => {
  const database = { name: 'shop', allowsConnections: true, xidAge, multixactAge: 0 };
  return { oldest: { xid: database, multixact: database } };
};

const sound: Outlook = {
  isWritable: true,
  isClosed: false,
  readOnly: {
    isOn: false,
    source: 'default',
    isAltered: false,
    databases: [{ name: 'shop', isOn: null }],
    owners: [],
    hasExemptRole: false,
  },
  connections: { used: 5, limit: 100, largest: [] },
  open: [],
  prepared: [],
  slots: [],
  standbys: [],
  ...agedBy(0),
  freezeAges: { xid: 2e8, multixact: 4e8 },
  memberSegments: 0,
};

export const outlookVerdictsOf = (changed: Partial<Outlook> = {}) =>
  outlookVerdicts({ service: 'db', configured: ['shop'] }, { ...sound, ...changed }, limits);

export const sequenceVerdictAt = (share: number) => {
  const counter = { name: 'the sequence ids', endsBy: 'its own end', command: 'agent sql' };
  return sequencesVerdict(
    [{ ...counter, start: 0n, value: BigInt(Math.round(share * 1e6)), end: 1_000_000n }],
    limits,
  );
};
