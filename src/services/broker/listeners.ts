/** Further addresses that a broker tells clients who ask for them by name (`listenerName`). Pure. */
import * as z from 'zod';
import type { Settings } from '../common/options.ts';

/** The one that other brokers, proxies and agents use, and every client that names none. */
const internal = 'internal';

export const listenersOption = z
  .record(
    z.string().regex(/^[\w-]+$/, 'the name of a listener'),
    z.strictObject({
      host: z.string().regex(/^[a-z\d]([a-z\d.-]*[a-z\d])?$/i, 'a DNS name or an IPv4 address'),
      port: z.int().min(1).max(65_535).optional().describe("the broker's own when absent"),
    }),
  )
  .default({})
  .describe('by listener name, where clients outside reach this one broker');

interface Listening {
  readonly listeners: z.output<typeof listenersOption>;
  readonly port: number;
  readonly settings: Settings;
}

const placesOf = ({ listeners, port }: Listening): readonly (readonly [name: string, place: string])[] =>
  Object.entries(listeners).map(([name, one]) => [name, `${one.host}:${one.port ?? port}`]);

/** Lines of broker.conf; none without listeners. */
export const listenerSettings = (options: Listening, address: string): Settings => {
  const outer = placesOf(options);
  if (outer.length === 0) return {};
  const all = [[internal, `${address}:${options.port}`], ...outer];
  return {
    advertisedListeners: all.map(([name, place]) => `${name}:pulsar://${place}`).join(','),
    internalListenerName: internal,
  };
};

/** A broker does not start with two listeners at one address. */
export const listenerProblems = (options: Listening): readonly string[] => {
  const outer = placesOf(options);
  const keys = outer.length === 0 ? [] : ['advertisedListeners', 'internalListenerName'];
  return [
    ...(internal in options.listeners
      ? [`listeners.${internal}: is the listener at the host's own address: choose another name`]
      : []),
    ...outer.flatMap(([name, place]) => {
      const [first] = outer.find(([, other]) => other === place) ?? [];
      return first === name ? [] : [`listeners.${name}: has the address of ${first}: give it another port`];
    }),
    ...keys.flatMap((key) =>
      key in options.settings
        ? [`settings.${key}: is managed by the agent: it comes from the option listeners`]
        : [],
    ),
  ];
};
