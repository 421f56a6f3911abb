/** Asks the servers of a physical standby's source, as its receiver would, and reads the order of `agent cutover`. */

import type { ServicePorts } from '../../../engine/profile/ports.ts';
import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { withDeadline } from '../../../lib/deadline.ts';
import { messageOf } from '../../../lib/message.ts';
import { parseLsn } from '../../../lib/postgresql-wal.ts';
import { orderPath } from '../../../model/cutover-order.ts';
import { lastKnown } from '../../../model/reading.ts';
import { isMoving } from '../../../protocol/succession/election/outage.ts';
import { orderInForce } from '../../common/replication/cutover-order.ts';
import type { MemberSeen, Outside, Survey } from '../cluster/observed.ts';
import { leadSetting, readerSetting } from '../cluster/places.ts';
import { positionAt } from '../cluster/position.ts';
import { limitSettings } from '../cluster/program.ts';
import type { Input } from '../options.ts';
import type { Binaries } from '../places.ts';
import { endOf, isPhysical, slotOf, sourceConninfo } from './link.ts';

const deadlineMs = 8_000;
const env = { LC_ALL: 'C' };

/** A standby's position is what it has replayed: what it has received may end inside a record. */
const scriptOf = (input: Input): string => `IDENTIFY_SYSTEM \\gset
SELECT json_build_object('system', :'systemid', 'timeline', :timeline, 'end', least(:'xlogpos', CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() END),
  'history', CASE :timeline WHEN 1 THEN '' ELSE encode(pg_read_binary_file('pg_wal/' || upper(lpad(to_hex(:timeline), 8, '0')) || '.history'), 'escape') END,
  'readOnly', pg_is_in_recovery(), 'streams', EXISTS (SELECT FROM pg_stat_wal_receiver),
  'leads', nullif(current_setting('${leadSetting}', true), ''), 'isReader', current_setting('${readerSetting}', true) IS NOT DISTINCT FROM 'on',
  'limits', (SELECT json_object_agg(name, setting::int) FROM pg_settings WHERE name IN ('${limitSettings.join("', '")}')),
  'keepsFrom', (SELECT restart_lsn FROM pg_replication_slots WHERE slot_name = '${slotOf(input)}'));`;

interface Asker {
  readonly input: Input;
  readonly bin: string;
  readonly processes: ServicePorts['processes'];
  readonly signal: AbortSignal;
}

export const askSource = async ({ input, bin, processes, signal }: Asker, host: string): Promise<Survey> => {
  const argv = [
    `${bin}/psql`,
    '-XwAtq',
    '--set=ON_ERROR_STOP=1',
    `--dbname=${sourceConninfo(input, host)} replication=database`,
  ];
  try {
    const { code, stdout, stderr } = await processes.run(
      argv,
      { env, input: scriptOf(input) },
      { signal, deadlineMs },
    );
    if (code !== 0) throw new Error(stderr.trim().split('\n')[0] || `${host} does not answer`);
    const { timeline, history, end, ...server } = JSON.parse(stdout);
    return {
      servers: [{ ...server, host, executed: positionAt(timeline, history, parseLsn(end)) }],
      failures: [],
    };
  } catch (error) {
    return { servers: [], failures: [{ host, because: messageOf(error) }] };
  }
};

export const joined = (answers: readonly Survey[]): Survey => ({
  servers: answers.flatMap(({ servers }) => servers),
  failures: answers.flatMap(({ failures }) => failures),
});

/** By host. A host has one replicated service. */
const answers = new Map<string, { readonly at: number; readonly survey: Survey }>();
const asking = new Set<string>();
let contact: Outside['contact'];

/** How long a pass waits for the source, and how long an answer spares another question; ms. */
const patienceMs = 1_000;
const freshMs = 2_000;

/** A server that is far away or lost holds up no pass: its last answer counts. Each has to have answered or failed once. */
const survey = async (asker: Asker, base: BaseFacts): Promise<Outside> => {
  const { wall, mono } = base.at;
  const hosts = asker.input.options.source?.hosts ?? [];
  const refresh = async (host: string): Promise<void> => {
    asking.add(host);
    const answer = await askSource(asker, host);
    asking.delete(host);
    answers.set(host, { at: mono, survey: answer });
    for (const end of answer.servers.map(endOf))
      contact = { at: wall, end: contact && contact.end > end ? contact.end : end };
  };
  const due = hosts.filter(
    (host) => !asking.has(host) && mono - (answers.get(host)?.at ?? -freshMs) >= freshMs,
  );
  if (!isMoving(base))
    await withDeadline({ signal: asker.signal, deadlineMs: patienceMs }, () =>
      Promise.all(due.map(refresh)),
    ).catch(() => undefined);
  const known = hosts.flatMap((host) => answers.get(host)?.survey ?? []);
  return { ...joined(known.length === hosts.length ? known : []), contact };
};

export const observeSource = async (
  input: Input,
  base: BaseFacts,
  { files, processes }: ServicePorts,
  seen: Pick<MemberSeen, 'files' | 'server'>,
  binaries: Binaries | undefined,
): Promise<Pick<MemberSeen, 'outside' | 'cutover'>> => {
  if (!isPhysical(input) || binaries === undefined) return {};
  const cutover = orderInForce(await files.read(orderPath(input.service)).catch(() => undefined), base);
  if (cutover !== undefined) return { cutover };
  const order = lastKnown(seen.files)?.value.order;
  const follows =
    lastKnown(seen.server)?.value.leads !== undefined || (order?.kind === 'ok' && order.value.copiesSource);
  if (follows)
    return {
      outside: await survey(
        { input, bin: binaries.bin, processes, signal: new AbortController().signal },
        base,
      ),
    };
  answers.clear();
  return {};
};
