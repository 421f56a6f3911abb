/** The page of the loopback listener, and the data that it asks for each second. It only reads. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { epochsReport } from '../../report/epochs.ts';
import { type Answer, json, type Routes } from './server.ts';
import type { View } from './view-port.ts';

/** The build puts it beside the programs. */
const builtPage = join(import.meta.dirname, 'page.html');

/** No other site may embed an answer, or have it taken for a script. */
const apart = {
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
};

/** Read for each request: the daemon keeps none of it in memory. */
const page = async (file: string): Promise<Answer> => {
  const body = await readFile(file, 'utf8').catch(() => '');
  // The build knows the hashes of the script and the style. Only a header can forbid frames.
  const policy = /<meta http-equiv="Content-Security-Policy" content="([^"\n]+)">/.exec(body)?.[1];
  if (policy === undefined) {
    const remedy = 'reinstall the package, or run npm run build in the checkout';
    return { status: 500, body: `the page cannot be read from ${file}. Remedy: ${remedy}.\n` };
  }
  const headers = { ...apart, 'content-security-policy': `${policy}; frame-ancestors 'none'` };
  return { status: 200, type: 'text/html; charset=utf-8', headers, body };
};

const data = async (view: View): Promise<Answer> => {
  const { pageData } = await import('../../page/page-data.ts');
  const overview = await view.overview();
  const facts = view.snapshot()?.facts;
  const epochs = facts === undefined ? [] : epochsReport(facts).epochs;
  return { ...json(200, pageData(overview, epochs)), headers: apart };
};

export const pageRoutes = (view: View, file = builtPage): Routes['get'] => ({
  '/': () => page(file),
  '/page.json': () => data(view),
});
