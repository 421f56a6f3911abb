/** Serves the status page on the loopback listener, and the data that the page polls each second. Read-only. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Overview } from '../../model/overview.ts';
import { epochsReport } from '../../operations/history/epochs.ts';
import type { ActivityData } from '../../status/page/data.ts';
import type { Screens } from './activity-feed.ts';
import { type Answer, json, type Routes } from './server.ts';
import type { View } from './view-port.ts';

/** The build puts the page beside the programs. */
const builtPage = join(import.meta.dirname, 'page.html');

/** Headers that stop other sites from embedding a response or loading it as a script. */
const isolationHeaders = {
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
};

/** Reads the file for each request, so that the daemon keeps none of it in memory. */
const page = async (file: string): Promise<Answer> => {
  const body = await readFile(file, 'utf8').catch(() => '');
  // The build wrote the policy, with the hashes of the script and the style. Only a header can forbid frames.
  const policy = /<meta http-equiv="Content-Security-Policy" content="([^"\n]+)">/.exec(body)?.[1];
  if (policy === undefined) {
    const remedy = 'reinstall the package, or run npm run build in the checkout';
    return { status: 500, body: `the page cannot be read from ${file}. Remedy: ${remedy}.\n` };
  }
  const headers = { ...isolationHeaders, 'content-security-policy': `${policy}; frame-ancestors 'none'` };
  return { status: 200, type: 'text/html; charset=utf-8', headers, body };
};

const data = async (view: View): Promise<Answer> => {
  const { pageData } = await import('../../status/page/page-data.ts');
  const overview = await view.overview();
  const facts = view.newestFacts?.() ?? view.snapshot()?.facts;
  const epochs = facts === undefined ? [] : epochsReport(facts).epochs;
  return { ...json(200, pageData(overview, epochs)), headers: isolationHeaders };
};

/** For tests: where the page is, and what stands for `agent top`. */
export interface PageParts {
  readonly file?: string;
  readonly screens?: Screens;
}

export const pageRoutes = (view: View, { file = builtPage, screens }: PageParts = {}): Routes['get'] => {
  let feed: Promise<(overview: Overview) => ActivityData> | undefined;
  return {
    '/': () => page(file),
    '/page.json': () => data(view),
    '/activity.json': async () => {
      feed ??= import('./activity-feed.ts').then(({ activityFeed }) => activityFeed(screens));
      return { ...json(200, (await feed)(await view.overview())), headers: isolationHeaders };
    },
  };
};
