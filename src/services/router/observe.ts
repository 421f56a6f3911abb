/** Reads the cluster's addresses, and asks this host's HAProxy where it routes. */
import * as z from 'zod';
import type { BaseFacts, ServicePorts } from '../../engine/profile/profile.ts';
import { parseJson } from '../../lib/json.ts';
import type { CallContext } from '../../model/call.ts';
import type { MemberList } from '../../model/membership.ts';
import { known, lastKnown, type Reading, unknown } from '../../model/reading.ts';
import { attempt, earlierIn, within } from '../common/observe.ts';
import { bindObstacle, type Obstacle } from './bindable.ts';
import { type Input, localHostOf } from './options.ts';

/** The body of /ready. An address is empty where there is none. `claims`: how many members say that they are the primary. */
const routingSchema = z.object({
  primary: z.string(),
  claims: z.number(),
  replicas: z.number(),
  lastPrimary: z.string(),
  settings: z.string(),
});

export type Routing = z.output<typeof routingSchema>;

export interface Observed {
  readonly addresses: Reading<readonly string[]>;
  /** The addresses of the option `standby`. */
  readonly standby?: Reading<readonly string[]> | undefined;
  readonly routing: Reading<Routing>;
  readonly obstacle?: Obstacle | undefined;
}

const addressesIn = ({ members }: Pick<MemberList, 'members'>): readonly string[] =>
  members.flatMap(({ address, lifecycle, machine }) =>
    address === undefined || lifecycle === 'gone' || machine === 'terminated' ? [] : [address],
  );

const readAddresses = async (
  options: Pick<Input['options'], 'group' | 'members'>,
  base: BaseFacts,
  { groups }: ServicePorts,
  ctx: CallContext,
): Promise<Observed['addresses']> => {
  if (options.members !== undefined) return known(options.members, base.at);
  const list =
    options.group === undefined
      ? (lastKnown(base.members) ?? base.members)
      : await groups?.(options.group, ctx);
  return list?.kind === 'known'
    ? known(addressesIn(list.value), list.at)
    : unknown(list?.because ?? 'no cloud provider is available here');
};

const askRouter = async ({ options }: Input, { http }: ServicePorts, ctx: CallContext): Promise<Routing> => {
  const url = `http://${localHostOf(options)}:${options.health_port}/ready?settled`;
  const { body } = await http.request({ method: 'GET', url }, within(ctx, 1_500));
  const { data } = routingSchema.safeParse(parseJson(body));
  if (data === undefined) throw new Error(`another program answers at ${url}`);
  return data;
};

export const observe = async (
  input: Input,
  base: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
): Promise<Observed> => {
  const obstacle = await bindObstacle(input.options, ports.files);
  const second = input.options.standby;
  const [addresses, standby, routing] = await Promise.all([
    readAddresses(input.options, base, ports, ctx),
    // A failover on this host does not wait for AWS.
    second && (earlierIn<Observed>(base)?.standby ?? readAddresses(second, base, ports, ctx)),
    obstacle ? unknown<Routing>(obstacle.because) : attempt(base.at, () => askRouter(input, ports, ctx)),
  ]);
  return { addresses, standby, routing, obstacle };
};
