/** The page in real Chromium, served by the real loopback listener. HOSTKEEL_LOGS=DIR keeps a screenshot of each case there. */

import { availableParallelism, loadavg } from 'node:os';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Overview } from '../../src/model/overview.ts';
import type { EpochReport } from '../../src/operations/history/epochs.ts';
import { type Group, groupsOf } from '../../src/status/overview/groups.ts';
import { headline } from '../../src/status/overview/text.ts';
import { pulsarOverview } from '../support/overview/pulsar.ts';
import { serviceOverviews } from '../support/overview/services.ts';
import { overviewIn, overviews, placedIn } from '../support/overview/states.ts';
import { keepPicture, openTab, reboundName, startBrowser, type Tab } from '../support/page/browser.ts';
import { cardOf, overflowOf, verdictOf } from '../support/page/read.ts';
import * as samples from '../support/page/samples.ts';
import { type Served, servePage } from '../support/page/served.ts';

const { history, hostile, ledBy, pulsarOf } = samples;
const patient = { timeout: 30_000 };
const phone = { width: 320, height: 640 };
const desk = { width: 1100, height: 760 };

const forced = [...overviews(), ['a silent Pulsar host', pulsarOverview({ 'i-3': 'silent' })] as const];

let browser: Browser;
let served: Served;
let tab: Tab;
let page: Page;

beforeAll(async () => {
  [browser, served] = await Promise.all([startBrowser(), servePage()]);
  tab = await openTab(browser);
  page = tab.page;
  await page.goto(served.url);
});

afterAll(async () => {
  await Promise.all([browser?.close(), served?.end()]);
});

const show = async (overview: Overview, epochs: readonly EpochReport[] = [], size = desk): Promise<void> => {
  served.show(overview, epochs);
  await page.setViewportSize(size);
  await page.goto(served.url);
  await page.locator('.pulse.live').waitFor();
};

/** In the page that is open, which asks at once when its tab is looked at. The cluster's name tells that the answer is there. */
const change = async (overview: Overview): Promise<void> => {
  served.show(overview);
  await page.setViewportSize(desk);
  await page.evaluate("document.dispatchEvent(new Event('visibilitychange'))");
  await page.getByRole('heading', { name: overview.cluster, exact: true, level: 1 }).waitFor();
};

const text = (): Promise<string> => page.locator('body').innerText();
const topOf = async (on: Page, instance: string) =>
  (await cardOf(on, instance).boundingBox())?.y ?? Number.NaN;

describe('the page', () => {
  it('shows the primary, the replicas, the lag, the lease, the zones and the last failovers', async () => {
    await show(ledBy(2), history);
    expect(await page.title()).toBe('Healthy · orders');
    expect(await cardOf(page, 'i-02').innerText()).toMatch(/orders-2\s+primary\s+writable\s+lease held/);
    expect(await cardOf(page, 'i-03').innerText()).toMatch(/streaming\s+lag 200ms\s+source\s+orders-2/);
    expect(await page.locator('.lane').allInnerTexts()).toEqual(['eu-west-1a', 'eu-west-1b', 'eu-west-1c']);
    expect(await page.locator('.link.streams').count()).toBe(2);
    expect(await page.locator('.move').first().innerText()).toMatch(
      /^Failover orders-3 → orders-2 9m ago\s+10\.1s/,
    );
    const widthOf = async (part: string) => (await page.locator(part).first().boundingBox())?.width ?? 0;
    expect((await widthOf('.bar .lease')) / (await widthOf('.bar'))).toBeCloseTo(7.2 / 10.1, 1);
    await keepPicture(page, 'healthy');
  });

  it('has its first picture within a second', async () => {
    // A promise, because the page's policy forbids the `eval` with which Playwright polls.
    await page.addInitScript(`window.drawnAt = new Promise((resolve) => new MutationObserver(() => {
      if (document.querySelector('.link')) requestAnimationFrame(() => resolve(performance.now()));
    }).observe(document, { childList: true, subtree: true }))`);
    const times: number[] = [];
    while (times.length < 3) {
      await show(ledBy(2), history);
      times.push(await page.evaluate<number>('window.drawnAt'));
    }
    // The best of three, and longer by as much as other work takes of the processors.
    const busy = Math.max(1, (loadavg()[0] ?? 0) / availableParallelism());
    expect(Math.min(...times)).toBeLessThan(1_000 * busy);
    console.log(`first picture after ${times.map(Math.round).join(', ')} ms`);
    expect((await (await fetch(served.url)).text()).length).toBeLessThan(50_000);
  });

  it.each(forced)('shows what the agent says of the state %s, on a phone too', async (name, overview) => {
    const { sentence, members } = overview;
    const problems: readonly Omit<Group, 'severity'>[] = [
      ...groupsOf(overview),
      ...(overview.warnings ?? []),
    ];
    await change({ ...overview, cluster: name });
    expect((await verdictOf(page)).toLowerCase()).toBe(`${headline(overview)}: ${sentence}`.toLowerCase());
    if (overview.survives !== true) expect(`${await page.title()} ${await text()}`).not.toMatch(/healthy/i);
    expect(await page.locator('.because').allInnerTexts()).toEqual(problems.map(({ because }) => because));
    const consequences = problems.flatMap((group) => group.consequences ?? []);
    expect(await page.locator('.so').allInnerTexts()).toEqual(consequences.map((one) => `so: ${one}`));
    expect(await page.locator('.remedy code').allInnerTexts()).toEqual(problems.map(({ remedy }) => remedy));
    for (const { instance, name: host, state, health, note = '' } of members) {
      const card = await cardOf(page, instance)
        .and(page.locator(`.${health}`))
        .innerText();
      for (const said of [host, state, note]) expect(card).toContain(said);
    }
    expect(await page.locator('.link.streams').count()).toBe(members.filter((m) => m.streams).length);
    await keepPicture(page, name);
    await page.setViewportSize(phone);
    await page.locator('.picture.list').waitFor();
    expect(await overflowOf(page)).toBe(0);
  });

  it('lists the services of a host without a cluster, and no members, on a phone too', async () => {
    const overview = new Map(serviceOverviews()).get('dependency-failed') as Overview;
    await change(overview);
    expect(await verdictOf(page)).toBe('Degraded: 1 of 3 services is up.');
    expect(await page.locator('.services td:nth-child(2)').allInnerTexts()).toEqual([
      'failed',
      'running',
      'waits for db',
    ]);
    expect(await page.locator('.members').count()).toBe(0);
    await keepPicture(page, 'services');
    await page.setViewportSize(phone);
    expect(await overflowOf(page)).toBe(0);
  });

  it('moves the new primary to the top, without a reload', async () => {
    served.show(ledBy(3), history.slice(0, 2));
    const { page: moving } = await openTab(browser, { reducedMotion: 'no-preference' });
    onTestFinished(() => moving.close());
    await moving.goto(served.url);
    expect(await topOf(moving, 'i-03')).toBeLessThan(await topOf(moving, 'i-02'));
    served.show(ledBy(2), history);
    await moving.getByText('Failover orders-3').waitFor();
    const rise = async () => (await topOf(moving, 'i-03')) - (await topOf(moving, 'i-02'));
    await expect.poll(rise, patient).toBeGreaterThan(150);
  });

  it.each([5, 9])('draws a Pulsar cluster of %i hosts, which has no failovers', async (hosts) => {
    await show(pulsarOf(hosts, 3));
    expect(await page.locator('.card').count()).toBe(hosts);
    expect(await text()).toMatch(/events-2\s+zookeeper leader/);
    expect(await text()).not.toMatch(/failover/i);
    expect(await overflowOf(page)).toBe(0);
    await keepPicture(page, `pulsar ${hosts}`);
  });

  it('draws members that replicate from each other in a circle', async () => {
    const members = [1, 2].map((n) => samples.memberOf(n, { follows: `i-0${3 - n}` }));
    await show({ ...ledBy(1), members });
    expect(await cardOf(page, 'i-01').innerText()).toMatch(/source\s+orders-2/);
  });

  it('is dark or light as the browser prefers', async () => {
    await show(ledBy(2), history);
    const brightness = async (property: string): Promise<number> => {
      const colour = await page.evaluate<string>(`getComputedStyle(document.documentElement).${property}`);
      return Number(/\d+/.exec(colour));
    };
    const contrast = async () => (await brightness('backgroundColor')) - (await brightness('color'));
    expect(await contrast()).toBeGreaterThan(180);
    await page.emulateMedia({ colorScheme: 'dark' });
    onTestFinished(() => page.emulateMedia({ colorScheme: 'light' }));
    expect(await contrast()).toBeLessThan(-180);
    await keepPicture(page, 'dark');
  });

  it.each([desk, phone])('keeps hostile text in every field as text, within $width px', async (size) => {
    await show(samples.hostileOverview, samples.hostileHistory, size);
    await page.locator('summary').click();
    const shown = await text();
    expect(samples.hostileFields.filter((field) => !shown.includes(hostile(field)))).toEqual([]);
    expect(await page.locator('body :is(img, script, style)').count()).toBe(0);
    expect(await overflowOf(page)).toBe(0);
    await keepPicture(page, `hostile ${size.width}`);
  });

  it('says whether the loss of a zone would be survived, and stays healthy if not', async () => {
    await show(overviewIn(), []);
    await expect.poll(text, patient).toContain('The loss of any one zone would be survived.');
    await show(overviewIn(placedIn('abb')), []);
    await expect.poll(text, patient).toMatch(/2 of 3 voters are in eu-west-1b.*spread the hosts/s);
    expect(await verdictOf(page)).toMatch(/^Healthy/);
    await keepPicture(page, 'two in one zone');
  });

  it('shows the load and the chains of blockers as text, without a statement, on a phone too', async () => {
    const user = '<img src=x onerror=alert(1)>';
    served.showActivity(samples.blockedBy(user));
    for (const size of [desk, phone]) {
      await show(ledBy(2), history, size);
      await expect
        .poll(() => page.locator('.activity').innerText(), patient)
        .toMatch(
          /Throughput\s+1,204\/s.*Session 41, .* blocks 1 session.*└ 57\s.*waits for table shop.orders/s,
        );
      expect(await text()).toContain(user);
      expect(await overflowOf(page)).toBe(0);
      await keepPicture(page, `activity at ${size.width}`);
    }
    expect(await (await fetch(`${served.url}activity.json`)).text()).not.toContain('ALTER');
  });

  it('shows no old figures when the server cannot be read, and new ones when it is back', async () => {
    served.showActivity(new Error('the server does not answer'));
    const shown = () => page.locator('.activity').innerText();
    await expect.poll(shown, patient).toMatch(/^Activity\s+the server does not answer$/);
    served.showActivity(samples.blockedBy('shop'));
    await expect.poll(shown, patient).toContain('1,204/s');
  });

  it('has only read, has contacted only its agent, and has met no error in all of this', async () => {
    await show(ledBy(2), history);
    expect(new Set(tab.requests)).toEqual(
      new Set(['', 'page.json', 'activity.json'].map((path) => `GET ${served.url}${path}`)),
    );
    expect(tab.complaints).toEqual([]);
  });
});

describe('an unreachable agent', () => {
  const expectNothingHealthy = async (): Promise<void> => {
    await expect.poll(() => verdictOf(page), patient).toMatch(/^No answer: The agent does not answer/);
    expect(await page.title()).toBe('No answer · orders');
    expect(await text()).not.toMatch(/healthy|survived/i);
    expect(await text()).toMatch(/systemctl status hostkeel.+as last seen.+was: writable/s);
    expect(await page.locator('.pass, .streams').count()).toBe(0);
  };

  it('is reported when it has stopped, and the page comes back with it', async () => {
    await show(ledBy(2), history);
    await served.stop();
    await expectNothingHealthy().finally(() => served.start());
    await expect.poll(() => verdictOf(page), patient).toMatch(/^Healthy/);
  });

  it('is reported when it takes requests and never answers', async () => {
    await show(ledBy(2), history);
    served.hang();
    await expectNothingHealthy();
    await keepPicture(page, 'silent');
  });

  it('leaves no verdict standing when its answer cannot be drawn', async () => {
    await show(ledBy(2));
    served.show({ ...ledBy(2), outcome: 'new' as 'pass' });
    await expect.poll(() => verdictOf(page), patient).toMatch(/^Not shown/);
  });
});

describe('the browser', () => {
  it('refuses markup from strings, and requests to any other origin', async () => {
    await show(ledBy(2));
    await expect(page.evaluate('document.body.innerHTML = "<b>"')).rejects.toThrow(/TrustedHTML/);
    const other = `fetch('http://localhost:${served.port}/page.json', { mode: 'no-cors' }).catch(() => {})`;
    await page.evaluate(other);
    await expect.poll(() => tab.complaints.join('\n'), patient).toMatch(/connect-src 'self'/);
  });

  it("is answered at localhost, and not at a site's name that leads to loopback", async () => {
    served.show(ledBy(2));
    expect((await page.goto(`http://localhost:${served.port}/`))?.status()).toBe(200);
    expect((await page.goto(`http://${reboundName}:${served.port}/`))?.status()).toBe(403);
    const paths = JSON.stringify(['/page.json', '/overview']);
    const asked = `Promise.all(${paths}.map(async (path) => (await fetch(path)).status))`;
    expect(await page.evaluate(asked)).toEqual([403, 403]);
  });
});
