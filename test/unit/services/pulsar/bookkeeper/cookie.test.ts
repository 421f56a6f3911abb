/** Marks on the data: read as BookKeeper writes them, and each way in which they do not match is named. */
import { describe, expect, it } from 'vitest';
import { known, unknown } from '../../../../../src/model/reading.ts';
import { parseCookie } from '../../../../../src/services/pulsar/bookkeeper/cookie.ts';
import { bookkeeperProfile } from '../../../../../src/services/pulsar/bookkeeper/index.ts';
import type { BookieVolume } from '../../../../../src/services/pulsar/bookkeeper/observed.ts';
import { isTorn } from '../../../../../src/services/pulsar/torn.ts';
import * as by from '../../../../support/builders/bookkeeper.ts';
import { facts } from '../../../../support/builders/zookeeper.ts';
import { instant } from '../../../../support/membership/build.ts';

const at = instant(0);
const { journal, ledgers } = by;

it('a cookie of BookKeeper 4.17 is read', () => {
  const text = `5
bookieHost: "bookie-1"
journalDir: "/j"
ledgerDirs: "2\\t/l/1\\t/l/2"
instanceId: "8036fa1b-e926-4cb6-aef8-40935ad099db"
`;
  expect(parseCookie(text)).toEqual({
    bookie: 'bookie-1',
    directories: ['/l/1', '/l/2', '/j'],
    cluster: '8036fa1b-e926-4cb6-aef8-40935ad099db',
  });
  expect(parseCookie('rubbish')).toBeUndefined();
});

const stageOf = (
  volumes: readonly BookieVolume[],
  tree = by.register(by.initialised(), 1, 2, 3),
  options = {},
) => {
  const unit = known(by.unit({ active: 'inactive' }), at);
  const observed = by.observed({
    volumes: known(volumes, at),
    zookeeper: by.reached(tree),
    unit,
    state: unknown(''),
  });
  return bookkeeperProfile.desired(by.input(options), facts(), observed)[0];
};

/** How the start is refused: the cause and the remedy. */
const refusal = (...given: Parameters<typeof stageOf>) => {
  const stage = stageOf(...given);
  const last = stage?.wants.at(-1);
  expect(stage?.wants.some((want) => want.kind === 'unit')).toBe(last?.kind !== 'refuse');
  return last?.kind === 'refuse' ? `${last.because} → ${last.remedy}` : undefined;
};

describe('a cookie that a power loss has torn', () => {
  const torn = (path: string): BookieVolume => ({ ...by.fresh(path, 1), isCookieTorn: true });
  const steps = (...given: Parameters<typeof stageOf>) => {
    const wants = stageOf(...given)?.wants ?? [];
    expect(wants.at(-1)).toMatchObject({ kind: 'wait', scope: 'local' });
    return wants.flatMap((want) => (want.kind === 'do' ? [want.step] : []));
  };
  const written = (path: string) => ({
    kind: 'file.write',
    path: `${path}/current/VERSION`,
    content: [by.cookieText(by.cookie(1))],
  });

  it('is empty or all zeros', () => {
    expect(['', '\0\0', 'rubbish', undefined].map(isTorn)).toEqual([true, true, false, false]);
  });

  it("is written again from ZooKeeper's copy", () => {
    expect(steps([torn(ledgers), torn(journal)])).toMatchObject([written(ledgers), written(journal)]);
    expect(steps([by.volume(ledgers, 1), torn(journal)])).toMatchObject([written(journal)]);
  });

  it('is removed if ZooKeeper never got it', () => {
    expect(steps([torn(ledgers), by.fresh(journal, 1)], by.register(by.initialised(), 2, 3))).toMatchObject([
      { kind: 'file.remove', path: `${ledgers}/current/VERSION` },
    ]);
  });

  it('is not written to a directory without the marker', () => {
    const unmarked: BookieVolume = { ...by.blank(journal), isCookieTorn: true };
    expect(steps([torn(ledgers), unmarked])).toMatchObject([written(ledgers)]);
  });
});

describe('a bookie does not start', () => {
  it('unless all cookies agree', () => {
    expect(refusal([by.volume(ledgers, 1), by.volume(journal, 1)])).toBeUndefined();
  });

  it('on the data of another bookieId', () => {
    const other = { cookie: by.cookie(1, { bookie: '10.0.0.1:3181' }) };
    expect(refusal([by.volume(ledgers, 1, other), by.volume(journal, 1, other)])).toMatch(
      /that of 10\.0\.0\.1:3181, and this bookie is bookie-1{12}: its bookieId changed → put the \.hostkeel\.json back/,
    );
  });

  it('on blank disks whose cookie is in ZooKeeper', () => {
    expect(refusal([by.fresh(ledgers, 1), by.fresh(journal, 1)])).toMatch(
      /^the disks of bookie-1{12} are blank, and ZooKeeper has its cookie.* → mount the volumes.*joins as a new bookie/,
    );
  });

  it('on the data of another cluster', () => {
    const other = { cookie: by.cookie(1, { cluster: 'cluster-0' }) };
    expect(refusal([by.volume(ledgers, 1, other), by.volume(journal, 1, other)])).toMatch(
      /belongs to the BookKeeper cluster cluster-0, and ZooKeeper has cluster-1 → .*option zookeeper/,
    );
  });

  it('after it was taken out of service', () => {
    const without = by.register(by.initialised(), 2, 3);
    expect(refusal([by.volume(ledgers, 1), by.volume(journal, 1)], without)).toMatch(
      /ZooKeeper does not know it: it was taken out of service → /,
    );
  });

  it('with a part of its data blank, though the marker is there', () => {
    expect(refusal([by.volume(ledgers, 1), by.fresh(journal, 1)])).toMatch(
      /^\/var\/lib\/bookkeeper\/journal lacks its part of the data.* → mount the volume/,
    );
  });

  it.each([
    [
      'journal',
      [by.volume(ledgers, 1), by.blank(journal)],
      `${journal} has no marker, so it is not the volume that belongs to the data in ${ledgers}`,
    ],
    ['first directory of ledgers', [by.blank(ledgers), by.volume(journal, 1)], `${ledgers} has no marker`],
  ])('with its %s not mounted', (_, volumes, because) => {
    expect(refusal(volumes)).toContain(because);
  });

  it('with the journal of another bookie', () => {
    const other = { marker: { kind: 'ok', value: by.marker(2) } } as const;
    expect(refusal([by.volume(ledgers, 1), by.volume(journal, 1, other)])).toMatch(/belongs to volume 2{24}/);
  });

  it('when the options leave a directory out', () => {
    const two = by.cookie(1, { directories: [ledgers, '/data/2', journal] });
    const tree = by.register(by.initialised(), 2).put(`/ledgers/cookies/${by.idOf(1)}`, by.cookieText(two));
    expect(refusal([by.volume(ledgers, 1), by.volume(journal, 1)], tree)).toMatch(
      /is in \/data\/2, which the options leave out → put it back/,
    );
  });

  it('on data without a marker of an agent', () => {
    const foreign = { ...by.blank(ledgers), entries: ['current'], cookie: by.cookie(1) };
    expect(refusal([foreign, by.blank(journal)])).toMatch(/^there is data without a marker of this agent: /);
  });
});
