/** Adds the option `exporter` to a database's profile. The exporter has an optional stage and a check, and no role rests on either. */
import type { Profile, ProfileInput, ServicePorts } from '../../../engine/profile/profile.ts';
import type { CallContext } from '../../../model/call.ts';
import type { Facts } from '../../../model/facts.ts';
import { unknown } from '../../../model/reading.ts';
import type { Want } from '../../../model/want.ts';
import { isMoving } from '../../../protocol/succession/election/outage.ts';
import { timed } from '../check-verdict.ts';
import { stagesFor } from '../desired-stage.ts';
import { earlierIn } from '../observe.ts';
import { exporterWants, removalWants } from './desired.ts';
import { type ExporterKind, exporterOf, exporterPlacesOf } from './exporter.ts';
import { type ExporterSeen, observeExporter, type ServerSeen, scrape } from './observe.ts';
import type { ExporterOption } from './option.ts';
import { exporterVerdict, notTried } from './verdict.ts';

export interface ExportedDatabase<Options, Observed> {
  readonly kind: ExporterKind;
  readonly socket: (input: ProfileInput<Options>) => string;
  /** Rejects if the server does not answer. */
  readonly readServer: (sql: ServicePorts['sql'], socket: string, ctx: CallContext) => Promise<ServerSeen>;
  /** Creates the account, by statements that replicate. Empty unless this server is the one that may write. */
  readonly accountWants: (
    stage: string,
    input: ProfileInput<Options>,
    facts: Facts,
    observed: Observed,
  ) => readonly Want[];
}

interface Seen {
  /** `left`: the option is off, and the unit is still there. */
  readonly exporter?: ExporterSeen | 'left';
}

export const withExporter = <Options extends { readonly exporter?: ExporterOption }, Observed>(
  profile: Profile<Options, Observed>,
  database: ExportedDatabase<Options, Observed>,
): Profile<Options, Observed & Seen> => {
  type Input = ProfileInput<Options>;
  const configured = (input: Input) => exporterOf(database.kind, input, database.socket(input));

  const observe: Profile<Options, Seen['exporter']>['observe'] = async (input, base, ports, ctx) => {
    const exporter = configured(input);
    if (exporter === undefined) {
      const isLeft = await ports.files.exists(exporterPlacesOf(input.service).unitPath).catch(() => false);
      return isLeft ? 'left' : undefined;
    }
    const readServer = (own: CallContext) => database.readServer(ports.sql, exporter.socket, own);
    return observeExporter(exporter, readServer, base, ports, ctx);
  };

  /** Nothing is installed or started while the server is down or the primary moves: the cycle has more urgent work then. */
  const wantsOf = (stage: string, input: Input, facts: Facts, observed: Observed & Seen): readonly Want[] => {
    const exporter = configured(input);
    const seen = observed.exporter;
    if (seen === undefined || isMoving(facts)) return [];
    if (seen === 'left') return exporter ? [] : removalWants(input.service);
    if (exporter === undefined || seen.server.kind === 'unknown') return [];
    const server = seen.server.value;
    return [
      ...(server.commits && !server.hasAccount ? database.accountWants(stage, input, facts, observed) : []),
      ...exporterWants(exporter, server, seen),
    ];
  };

  const { leaves, logUnits } = profile;
  const unitsOf = (input: Input) =>
    input.options.exporter ? [exporterPlacesOf(input.service).unitName] : [];
  return {
    ...profile,
    validate: (input) => {
      const port = configured(input)?.port;
      const own = [
        port &&
          input.config.foreground &&
          'exporter: needs systemd; under agent up, describe it as a service',
        port && profile.listens?.(input).includes(port) && `exporter.port: the server listens on ${port}`,
      ];
      return [...profile.validate(input), ...own.filter((problem) => typeof problem === 'string')];
    },
    observe: async (input, base, ports, ctx) => {
      const earlier = earlierIn<Seen>(base);
      // Side by side, so that a hung server costs a pass no more time. A pass of the roles reads nothing of the exporter.
      const [observed, exporter] = await Promise.all([
        profile.observe(input, base, ports, ctx),
        earlier ? earlier.exporter : observe(input, base, ports, ctx),
      ]);
      return { ...observed, ...(exporter && { exporter }) };
    },
    desired: (input, facts, observed) => {
      const { service } = input;
      const name = `${service}/exporter`;
      const wants = wantsOf(name, input, facts, observed);
      return [...profile.desired(input, facts, observed), ...stagesFor(service, name, wants)];
    },
    check: async (input, base, ports, ctx, last) => {
      const exporter = configured(input);
      if (exporter === undefined) return profile.check(input, base, ports, ctx, last);
      const own = timed(input.service, async () => {
        // An exporter that hangs would lengthen the cycle.
        if (isMoving(base)) return [notTried('the primary is changing')];
        const seen = last?.exporter ?? (await observe(input, base, ports, ctx));
        if (typeof seen !== 'object') return [];
        // While it is down, another program may have its port.
        const isDown = seen.unit.kind === 'known' && seen.unit.value.active !== 'active';
        const scraped = isDown ? unknown<never>('it is down') : await scrape(exporter, base, ports, ctx);
        return [exporterVerdict(exporter, seen, scraped)];
      });
      return (await Promise.all([profile.check(input, base, ports, ctx, last), own])).flat();
    },
    listens: (input) => [...new Set([profile.listens?.(input) ?? [], configured(input)?.port ?? []].flat())],
    ...(logUnits && { logUnits: (input) => [...logUnits(input), ...unitsOf(input)] }),
    ...(leaves && {
      leaves: (input) => {
        const { units, files = [], ...rest } = leaves(input);
        const { unitPath, targetPath } = exporterPlacesOf(input.service);
        const own = input.options.exporter ? [unitPath, targetPath] : [];
        return { ...rest, units: [...units, ...unitsOf(input)], files: [...files, ...own] };
      },
    }),
  };
};
