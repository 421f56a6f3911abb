/** Status tells when each host's image was built, and remarks on old ones without calling the cluster unwell. */
import { expect, it } from 'vitest';
import { sections } from '../../../../src/config/schema.ts';
import { styled } from '../../../../src/lib/style.ts';
import { imageAge } from '../../../../src/model/image.ts';
import { known, lastKnown } from '../../../../src/model/reading.ts';
import { overviewOf } from '../../../../src/status/overview/index.ts';
import { statusOverviewText } from '../../../../src/status/reports/status-text.ts';
import * as by from '../../../support/builders/mysql.ts';
import { inputIn } from '../../../support/overview/states.ts';

const day = 86_400_000;
const now = Date.UTC(2027, 2, 31);

/** The ages of the hosts' images in days. `group`: their Auto Scaling group. */
const seen = (days: readonly (number | undefined)[], group?: string) => {
  const hosts = days.map((age, i) => [
    `i-${i + 1}`,
    age === undefined ? {} : { about: { image: imageAge(now - age * day, now) } },
  ]);
  const input = inputIn({ hosts: Object.fromEntries(hosts) });
  const { group: _, ...self } = {
    instance: 'i-1',
    address: '',
    hostname: '',
    tags: {},
    ...lastKnown(input.facts.identity)?.value,
  };
  const identity = known({ ...self, ...(group && { group }) }, by.now);
  const overview = overviewOf({
    ...input,
    facts: { ...input.facts, identity, at: { ...input.facts.at, wall: now } },
  });
  const text = statusOverviewText(
    { schema: 'hostkeel/overview/1', ...overview, page: '' },
    undefined,
    styled(false),
  );
  return { overview, text };
};

it('says nothing of hosts without a record', () => {
  expect(seen([]).text).not.toMatch(/image/i);
});

it('names the day once if all hosts have it, and else for each', () => {
  const same = seen([60, 60, undefined]).text;
  expect(same).toContain('image of 2027-01-30');
  expect(same).not.toMatch(/IMAGE|days old/);
  expect(seen([1, 30, 30]).text).toMatch(/IMAGE.*\norders-1.*2027-03-30.*\norders-2.*2027-03-01/);
});

it('has one line for all old images, and leaves the health as it is', () => {
  const { overview } = seen([1, 61, 75], 'shop-db');
  const { outcome, problems, warnings, remarks = [] } = seen([]).overview;
  expect([overview.outcome, overview.problems, overview.warnings]).toEqual([outcome, problems, warnings]);
  expect(overview.members.map(({ image }) => image?.old)).toEqual([false, true, true]);
  expect(overview.remarks).toEqual([
    ...remarks,
    expect.stringMatching(
      /^the images of orders-2, orders-3 are up to 75 days old; .*: agent fleet image --group shop-db --to ami-… # see \S+patching/,
    ),
  ]);
});

it('offers no roll to a host that is in no group', () => {
  expect(seen([61]).text).toMatch(/^the image of orders-1 is 61 days old; [^:]*: see \S+patching/m);
});

it('takes another limit, or none', () => {
  const isOld = (image_max_age: string): boolean =>
    imageAge(now - 70 * day, now, sections.host.parse({ image_max_age }).imageMaxAgeMs).old;
  expect(['69d', '70d', 'off'].map(isOld)).toEqual([true, false, false]);
  for (const image_max_age of [60, '60m', 'never'])
    expect(sections.host.safeParse({ image_max_age }).success).toBe(false);
});
