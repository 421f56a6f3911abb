/** What a MySQL cluster has before, during and after its change-over. */
import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../../../src/model/json.ts';
import { known } from '../../../../src/model/reading.ts';
import type { ClaimEntry, RoleRecord } from '../../../../src/model/roles.ts';
import { changeOverReport } from '../../../../src/protocol/terms/change-over-report.ts';
import { publishChangeOver } from '../../../../src/services/mysql/change-over.ts';
import { coldOf } from '../../../../src/services/mysql/desired/config-file.ts';
import { withTuning } from '../../../../src/services/mysql/desired/tuning-stage.ts';
import { dialects } from '../../../../src/services/mysql/dialect/index.ts';
import type { ServerState } from '../../../../src/services/mysql/observed.ts';
import { optionsSchema } from '../../../../src/services/mysql/options.ts';
import { serverDisk } from '../../../../src/services/mysql/replication/disk.ts';
import { wantedOf } from '../../../../src/services/mysql/replication/durability.ts';
import { electsOf } from '../../../../src/services/mysql/replication/failover-option.ts';
import { tlsModeOf } from '../../../../src/services/mysql/tls/mode.ts';
import * as by from '../../../support/builders/mysql.ts';

const lossless = { lossless: { acks: 1 } };
const formed = (defaults: number) => ({ origin: { defaults, adopted: false }, ...lossless });

const recordOf = (first: Partial<ClaimEntry>, more: Partial<RoleRecord> = {}) =>
  by.record({ writers: [by.writerEntry(1, 'i-1', first)], opened: [by.openedEntry(1)], ...more });
const begun = { once: [by.changeOver] };

const inputOf = (options: JsonObject = {}) => ({
  service: 'mysql',
  options: optionsSchema.parse(options),
  config: by.config(options),
});
const factsOf = (record: RoleRecord) => by.facts('i-1', { roles: known(record, by.now) });

const settingsOf = (record: RoleRecord, options: JsonObject = {}, server: Partial<ServerState> = {}) => {
  const input = inputOf(options);
  const facts = factsOf(record);
  const observed = { ...by.observed(), server: known(by.server('i-1', server), by.now) };
  return {
    ...changeOverReport.decode(publishChangeOver(input, facts, observed)),
    durability: wantedOf(input.options, facts),
    elects: electsOf(input, record),
    tls: tlsModeOf(input.options, record),
    diskFailover: serverDisk(input, facts, observed).failover,
  };
};

const safe = {
  durability: 'lossless',
  elects: 'first',
  tls: 'on',
  diskFailover: true,
  awaitsLossless: false,
};

it('a cluster that forms has the defaults, also with data that has no origin', () => {
  expect(settingsOf(recordOf({ safeDefaults: true, ...lossless }))).toMatchObject(safe);
});

describe('a cluster without an origin', () => {
  it('stays as it is until its change-over, and says what is coming', () => {
    expect(settingsOf(recordOf({}))).toMatchObject({
      durability: 'async',
      elects: undefined,
      tls: 'off',
      diskFailover: false,
      coming: ['lossless', 'failover', 'tls'],
    });
  });

  it('then switches over, and replaces no primary before its commits are lossless', () => {
    expect(settingsOf(recordOf({}, begun))).toMatchObject({
      ...safe,
      diskFailover: false,
      awaitsLossless: true,
      restartsToChange: true,
    });
    expect(settingsOf(recordOf(lossless, begun), {}, { offersTls: true })).toMatchObject({
      ...safe,
      restartsToChange: false,
    });
  });

  it('keeps what its user has set', () => {
    const options = { durability: 'async', failover: 'orchestrator', tls: 'off' };
    expect(settingsOf(recordOf({}), options).coming).toEqual([]);
    expect(settingsOf(recordOf({}, begun), options)).toMatchObject({
      durability: 'async',
      elects: undefined,
      tls: 'off',
    });
  });

  it('keeps the certificate of an adopted server, which restored data does not have', () => {
    const tlsAfter = (reason: string) => settingsOf(recordOf({ adopted: true, reason }, begun)).tls;
    expect([tlsAfter('first epoch, adopted data'), tlsAfter('first epoch, backup 1')]).toEqual(['off', 'on']);
  });

  it('gives TLS to adopted data whose servers have no certificate, and names one that is kept', () => {
    const adopted = { adopted: true, reason: 'first epoch, adopted data' };
    expect(settingsOf(recordOf(adopted))).toMatchObject({
      coming: expect.arrayContaining(['tls']),
      keepsCertificate: false,
    });
    expect(settingsOf(recordOf(adopted), {}, { hasOwnCertificate: true }).keepsCertificate).toBe(true);
    expect(settingsOf(recordOf(adopted, { once: [{ ...by.changeOver, tls: true }] }))).toMatchObject({
      tls: 'on',
      keepsCertificate: false,
    });
    expect(settingsOf(recordOf(adopted, begun)).keepsCertificate).toBe(true);
    expect(settingsOf(recordOf(adopted, begun), { tls: 'off' }).keepsCertificate).toBe(false);
  });

  it("restarts once for MySQL's plugins", () => {
    const input = inputOf({ tls: 'off' });
    const config = { ...input, dialect: dialects.mysql, address: '10.0.0.1', memoryBytes: 2 ** 32, cpus: 2 };
    let marker = by.marker();
    const colds = (
      [
        [{}, true],
        [begun, true],
        [begun, false],
      ] as const
    ).map(([more, lacks]) => {
      const server = by.server('i-1', lacks ? { lacksSemiSync: true } : {});
      marker = withTuning(marker, input, factsOf(recordOf({}, more)), server);
      return coldOf({ ...config, marker });
    });
    expect(colds.map((cold) => colds.indexOf(cold))).toEqual([0, 1, 1]);
  });
});

it('a lossless cluster with TLS loses neither while it waits for automatic failover', () => {
  expect(settingsOf(recordOf(formed(7)))).toMatchObject({ ...safe, elects: undefined, coming: ['failover'] });
  expect(settingsOf(recordOf(formed(7), begun), {}, { offersTls: true })).toMatchObject(safe);
});
