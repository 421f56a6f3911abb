/** A failover of real hosts as an operator watches it: in Chromium, through a forwarded port, without a reload. */
import { expect, onTestFinished } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { until } from '../../../lab/cluster/look.ts';
import { keepPicture, openTab, startBrowser } from './browser.ts';
import { forward } from './forward.ts';
import { cardOf, verdictOf } from './read.ts';

export interface Watched {
  /** The page comes to show another primary, the failover that led to it, and no healthy cluster. */
  untilFailedOver(epoch: number): Promise<void>;
}

/** Opens the page of a host that will survive, and waits until it shows a healthy cluster under this primary. */
export const watchPage = async (hosts: readonly Host[], primary: Host): Promise<Watched> => {
  const host = hosts.find((other) => other !== primary);
  if (host === undefined) throw new Error('there is no host to watch from');
  const browser = await startBrowser();
  onTestFinished(() => browser.close());
  const { page, requests } = await openTab(browser);
  const { url, close } = await forward(host);
  onTestFinished(close);
  await page.goto(url);
  const text = (): Promise<string> => page.locator('body').innerText();
  const writers = async (): Promise<readonly Host[]> => {
    const writable = page.locator('.primary', { hasText: 'writable' });
    const cards = hosts.map((h) => cardOf(page, h.instanceId ?? h.name).and(writable));
    const counts = await Promise.all(cards.map((card) => card.count()));
    return hosts.filter((_, index) => counts[index] === 1);
  };
  await until(
    `the page of ${host.name} shows a healthy cluster in which ${primary.name} writes`,
    async () => (await verdictOf(page)).startsWith('Healthy') && (await writers()).includes(primary),
    text,
  );
  await keepPicture(page, 'hosts before');
  return {
    untilFailedOver: async (epoch) => {
      const move = page.locator('.move', { hasText: `epoch ${epoch} ` });
      await until(
        `the page of ${host.name} shows the failover to epoch ${epoch}`,
        async () =>
          (await writers()).some((h) => h !== primary) && (await move.locator('.bar .open').count()) === 1,
        text,
      );
      await keepPicture(page, 'hosts after');
      expect(await writers()).toHaveLength(1);
      expect(await verdictOf(page)).not.toMatch(/^Healthy/);
      expect(await move.innerText()).toMatch(/^Failover .+ → .+choose a successor.+make writable/s);
      const feeds = [`GET ${url}page.json`, `GET ${url}activity.json`];
      expect(requests.filter((request) => !feeds.includes(request))).toEqual([`GET ${url}`]);
      await browser.close();
    },
  };
};
