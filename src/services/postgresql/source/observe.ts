/** Reads how a move stands on this primary, without asking the other side. */
import type { BaseFacts, ServicePorts } from '../../../engine/profile/profile.ts';
import { parseJson } from '../../../lib/json.ts';
import type { CallContext } from '../../../model/call.ts';
import { within } from '../../common/observe.ts';
import type { BasicState } from '../cluster/observed.ts';
import { memberPlacesOf } from '../cluster/places.ts';
import { isClosed } from '../cluster/reports.ts';
import type { Input } from '../options.ts';
import { followUnitOf, isLogical } from './desired.ts';
import { closedRole, type FollowStatus, movePrefix, statusPath, statusSchema } from './names.ts';

/** The unit writes its file every second. */
const staleMs = 60_000;

/** For a former source, which has no such unit. */
const subscriptionsQuery = `SELECT shobj_description('${closedRole}'::regrole, 'pg_authid')::json ->> 'follows' AS host, bool_and(pid IS NOT NULL) AS runs,
  floor(extract(epoch FROM max(greatest(last_msg_receipt_time - last_msg_send_time, '0')))) AS lag
  FROM pg_stat_subscription WHERE subname ~ '^${movePrefix}' AND relid IS NULL`;

const unfed = {
  because: 'this cluster is closed to applications, and receives nothing',
  remedy: 'see agent status on the other cluster; if this one had the option source, put that back',
};

export const readStatus = async (
  input: Input,
  server: BasicState | undefined,
  { at }: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
): Promise<FollowStatus | undefined> => {
  if (server?.readOnly !== false) return undefined;
  const closed = isClosed(input, server);
  if (isLogical(input)) {
    const { data } = statusSchema.safeParse(parseJson((await ports.files.read(statusPath)) ?? ''));
    if (data !== undefined && Math.abs(at.wall - data.at) >= staleMs)
      return {
        ...data,
        lagSeconds: undefined,
        problems: [
          { because: 'its unit has stopped reporting', remedy: `journalctl -u ${followUnitOf(input)}` },
        ],
      };
    if (data !== undefined && (data.direction === 'in') === closed) return data;
    if (closed && data?.direction !== 'none') return { at: at.wall, direction: 'in', problems: [] };
  }
  if (!closed) return undefined;
  const [[{ host, runs, lag } = {}] = []] = await ports.sql.query(
    memberPlacesOf(input).target,
    [[subscriptionsQuery]],
    within(ctx, 1_000),
  );
  return {
    at: at.wall,
    direction: 'in',
    host: String(host),
    ...(runs === 't' ? { lagSeconds: Number(lag), problems: [] } : { problems: [unfed] }),
  };
};
