/** Gives the jobs of a physical standby this host's server and the other cluster. */
import { openAgent } from '../../daemon/wiring/open.ts';
import { OperatorError } from '../../model/errors.ts';
import { docPage } from '../../model/remedies.ts';
import type { Survey } from '../../services/postgresql/cluster/observed.ts';
import { memberPlacesOf } from '../../services/postgresql/cluster/places.ts';
import { readServerState } from '../../services/postgresql/cluster/server-state.ts';
import { optionsSchema } from '../../services/postgresql/options.ts';
import { isPhysical } from '../../services/postgresql/standby/link.ts';
import { askSource, joined } from '../../services/postgresql/standby/observe.ts';
import type { CutoverOptions } from '../options.ts';

/** pg_isready's exit code for a server that does not respond. */
const noResponse = 2;

export const openSides = async ({ paths, env, signal }: CutoverOptions) => {
  const { agent } = await openAgent({ paths, env });
  const {
    config,
    ports: { service: ports },
  } = await agent.assembly(signal);
  const input = Object.entries(config.services)
    .filter(([, { profile }]) => profile === 'postgresql')
    .map(([service, { options }]) => ({ service, config, options: optionsSchema.parse(options) }))
    .find(isPhysical);
  const source = input?.options.source;
  if (input === undefined || source === undefined)
    throw new OperatorError(
      'config',
      'the configuration has no physical source',
      `set source (${docPage('postgresql/region')})`,
    );
  const { target } = memberPlacesOf(input);
  const { processes } = ports;
  const ctx = { signal, deadlineMs: 10_000 };
  const [[row] = []] = await ports.sql.query(
    target,
    [["SELECT setting FROM pg_config WHERE name = 'BINDIR'"]],
    ctx,
  );
  const bin = String(row?.['setting']);
  const ifAlive = async (host: string) => {
    const { code } = await processes.run(
      [`${bin}/pg_isready`, `--host=${host}`, `--port=${source.port}`, '--timeout=5'],
      {},
      ctx,
    );
    return code === noResponse ? [] : [host];
  };
  return {
    service: input.service,
    /** Undefined while it restarts. */
    server: () => readServerState(input, ports, ctx).catch(() => undefined),
    /** It does not wait for the other servers once the answers so far are `enough`. */
    survey: async (enough: (survey: Survey) => boolean): Promise<Survey> => {
      const answers: Survey[] = source.hosts.map((host) => ({
        servers: [],
        failures: [{ host, because: `${host} has yet to answer` }],
      }));
      const end = new AbortController();
      const early = Promise.withResolvers<void>();
      const asker = { input, bin, processes, signal: AbortSignal.any([signal, end.signal]) };
      const all = source.hosts.map(async (host, at) => {
        answers[at] = await askSource(asker, host);
        if (enough(joined(answers))) early.resolve();
      });
      await Promise.race([early.promise, Promise.all(all)]);
      end.abort();
      return joined(answers);
    },
    /** Also those that refuse the login. */
    alive: async () => (await Promise.all(source.hosts.map(ifAlive))).flat(),
  };
};

export type Sides = Awaited<ReturnType<typeof openSides>>;
