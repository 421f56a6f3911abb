/** What a person reads on the page. */
import type { Locator, Page } from 'playwright-core';

/** As rendered: what is hidden is not in it. */
export const verdictOf = async (page: Page): Promise<string> =>
  (await page.getByRole('status').innerText()).replaceAll(/\n+/g, ': ');

export const cardOf = (page: Page, instance: string): Locator =>
  page.locator(`.card[data-instance="${instance}"]`);

/** px by which the page is wider than its window. */
export const overflowOf = (page: Page): Promise<number> =>
  page.evaluate('Math.max(0, document.documentElement.scrollWidth - document.documentElement.clientWidth)');
