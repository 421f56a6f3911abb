/** What this agent tells the others: nothing that it does not know, nothing of another incarnation. */
import { describe, expect, it } from 'vitest';
import { ownStatus } from '../../../../src/daemon/status/own-status.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import { serverReport } from '../../../../src/protocol/terms/server-report.ts';
import { agentConfig, boundService } from '../../../support/builders/daemon.ts';
import * as by from '../../../support/builders/mysql.ts';
import { at, facts } from '../../status/reports/sample.ts';

const services = [
  boundService('mysql', { publish: () => serverReport.write({ blank: true }) }),
  boundService('proxy'),
];
const status = (over: Parameters<typeof facts>[0] = {}) => ownStatus(facts(over), agentConfig(), services);
const remembered = (incarnation: string) => ({
  state: {
    ...facts().state,
    recordRead: { incarnation },
    acknowledged: { incarnation, epoch: 4, voters: 2 },
  },
});

describe('the status of this host', () => {
  it('is absent while its identity is unknown', () => {
    expect(status({ identity: unknown('metadata is silent') })).toBeUndefined();
  });

  it('is who it is, whom it sees, and what its services publish', () => {
    expect(status()).toEqual({
      v: 1,
      safeDefaults: true,
      instance: 'i-0a',
      address: '10.77.0.11',
      cluster: 'orders',
      incarnation: 'abc',
      digest: 'd1',
      stableForMs: 42_000,
      record: 'new',
      acknowledged: 2,
      voters: 1,
      closedEpochs: [],
      services: { mysql: { blank: true }, proxy: {} },
    });
  });

  it('knows nothing while the record shows more than this agent has acknowledged: its state may be an old copy', () => {
    const shows = (epoch: number) =>
      status({
        ...remembered('abc'),
        roles: known(by.record({ writers: [by.writerEntry(epoch, 'i-0b')] }), at),
      })?.record;
    expect(shows(4)).toBe('read');
    expect(shows(5)).toBe('new');
  });

  it('has the follow-up actions of the two newest epochs, without their output', () => {
    const action = { 'action dns': { at: 5, result: 'failed', detail: 'no such zone' } } as const;
    const told = (incarnation: string) =>
      status({
        state: { ...facts().state, effects: { incarnation, epochs: { 9: action, 10: action, 11: action } } },
      });
    const brief = { 'action dns': { at: 5, result: 'failed' } };
    expect(told('abc')?.effects).toEqual({ 10: brief, 11: brief });
    expect(told('older')).not.toHaveProperty('effects');
  });

  it('says that a person paused it, until the pause is over', () => {
    const paused = (until: number) =>
      status({ state: { ...facts().state, pause: { reason: 'disks', by: 'ada', since: 0, until } } });
    expect(paused(facts().at.wall + 1)).toMatchObject({ paused: true });
    expect(paused(facts().at.wall)).not.toHaveProperty('paused');
  });

  it('says that a switchover which was asked for here has failed', () => {
    expect(status({ failedSwitchover: 3 })).toMatchObject({ failedSwitchover: 3 });
  });

  it('holds what was acknowledged in this incarnation', () => {
    expect(status(remembered('abc'))).toMatchObject({ record: 'read', acknowledged: 4, voters: 2 });
  });

  it('holds nothing of another incarnation', () => {
    expect(status(remembered('older'))).toMatchObject({ record: 'new', acknowledged: 0, voters: 0 });
  });

  it('has the epochs that it fenced for good, of this incarnation only', () => {
    const closed = (incarnation: string) =>
      status({ state: { ...facts().state, closed: { incarnation, epochs: [1, 3] } } });
    expect(closed('abc')?.closedEpochs).toEqual([1, 3]);
    expect(closed('older')?.closedEpochs).toEqual([]);
  });

  it('names the server that holds an epoch by its data, as its service publishes it', () => {
    expect(status()).not.toHaveProperty('holder');
    const published = boundService('mysql', { publish: () => serverReport.write({ server: 'uuid-1' }) });
    const told = ownStatus(facts(), agentConfig(), [boundService('proxy'), published]);
    expect(told?.holder).toEqual({ instance: 'i-0a', server: 'uuid-1' });
  });

  it('claims to have read nothing while the incarnation is not known', () => {
    const blind = { members: unknown<never>('throttled'), ...remembered('') };
    expect(status(blind)).toMatchObject({ incarnation: '', record: 'new' });
  });

  it('goes on with the last good list and identity', () => {
    const { identity, members } = facts();
    if (identity.kind !== 'known' || members.kind !== 'known') throw new Error('the sample knows itself');
    const over = { identity: unknown('late', identity), members: unknown('throttled', members) };
    expect(status({ ...over, ...remembered('abc') })).toMatchObject({ instance: 'i-0a', record: 'read' });
  });

  it('names the governor once there is something to say', () => {
    expect(status()).not.toHaveProperty('governor');
    const governor = { well: true, wants: ['mysqld.service'] };
    const identity = known({ instance: 'i-9', address: '10.0.0.9', hostname: 'h', tags: {} }, at);
    expect(ownStatus(facts({ identity }), agentConfig(), [], governor)).toMatchObject({
      instance: 'i-9',
      governor,
    });
  });
});
