/** Reaches the admin API of any broker of the cluster, at the address that it has registered. */
import type { Http } from '../../host/http/port.ts';
import { isFields, parseJson } from '../../lib/json.ts';
import type { CallContext } from '../../model/call.ts';
import type { Znodes } from '../zookeeper/znodes.ts';
import { brokerPath } from './observed.ts';
import type { Admin } from './stuck-topics.ts';

/** Undefined if ZooKeeper does not tell its address. */
export const adminOf = (
  http: Http,
  nodes: Znodes | undefined,
  name: string,
  { signal, deadlineMs }: CallContext,
): Admin | undefined => {
  const report = parseJson(nodes?.data[brokerPath(name)] ?? '');
  const origin = isFields(report) ? URL.parse(String(report['webServiceUrl']))?.origin : undefined;
  if (origin === undefined) return undefined;
  return (method, path, { ms, maxBytes }) =>
    http.request(
      { method, url: `${origin}/admin/v2/${path}`, maxBytes },
      { signal, deadlineMs: Math.min(ms, deadlineMs) },
    );
};
