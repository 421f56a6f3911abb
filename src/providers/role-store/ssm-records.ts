/**
 * Access to all records of a cluster in SSM, for compaction. It is paced, because running clusters share the account's rate
 * limits.
 */

import type { Clock } from '../../host/clock/port.ts';
import type { AwsSource } from '../aws/client.ts';
import { allPages } from '../aws/pages.ts';
import { send } from '../aws/send.ts';
import { trialsFolder } from '../config-store/trials.ts';
import type { Records } from './compaction.ts';
import { checkedKey } from './key.ts';
import { put, queriesOf } from './ssm.ts';

export interface SsmRecordsOptions {
  /** `/hostkeel/<cluster>`. */
  readonly path: string;
  /** Each call has a deadline of its own. */
  readonly source: AwsSource;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** Ms between calls: a quarter of the account's 40 reads per second, and fewer than three deletions per second. */
const readPauseMs = 100;
const removePauseMs = 400;

export const ssmRecords = ({ path, source, clock, signal }: SsmRecordsOptions): Records => {
  let hasRemoved = false;
  return {
    async read() {
      const { where, page } = queriesOf(source, path);
      const found = await allPages(where, async (token) => {
        if (token !== undefined) await clock.sleep(readPauseMs, signal);
        return page(token);
      });
      const records = new Map<string, Map<string, string>>();
      for (const { key: name, value } of found) {
        const [, incarnation, key] = /^([^/]+)\/(.+)$/.exec(name) ?? [];
        if (incarnation === undefined || key === undefined || incarnation === trialsFolder) continue;
        records.getOrInsert(incarnation, new Map()).set(key, value);
      }
      const entriesOf = (name: string) =>
        [...(records.get(name) ?? [])].map(([key, value]) => ({ key, value }));
      return new Map([...records.keys()].sort().map((name) => [name, entriesOf(name)]));
    },

    create: (incarnation, { key, value }) =>
      put(source, { prefix: `${path}/${incarnation}`, clock }, key, value),

    async remove(incarnation, keys) {
      if (hasRemoved) await clock.sleep(removePauseMs, signal);
      hasRemoved = true;
      const { sdk, client } = await source.clients.ssm();
      const command = new sdk.DeleteParametersCommand({
        Names: keys.map((key) => `${path}/${incarnation}/${checkedKey(key)}`),
      });
      await send(source, 'ssm:DeleteParameters', client, command);
    },
  };
};
