/** `agent fleet image`. */
import { type ImageRolled, rollImage } from '../../../fleet/image/roll.ts';
import { safe } from '../../../fleet/text.ts';
import { showDuration } from '../../../lib/quantity.ts';
import { shellWord } from '../../../lib/shell.ts';
import { counted } from '../../../lib/style.ts';
import { type Exit, ProviderError } from '../../../model/errors.ts';
import { type CommandContext, optionFlag, optionList, optionText } from '../../command.ts';
import { durationOf, fleetUsageError, openFleet, unitName } from './options.ts';
import { Screen } from './screen.ts';
import { roundsOn } from './wait.ts';

const exits = {
  done: 'ok',
  planned: 'ok',
  refused: 'refused',
  failed: 'failed',
  held: 'tempfail',
  interrupted: 'tempfail',
} as const satisfies { readonly [outcome in ImageRolled['outcome']]: Exit };

/** Reasons that have the same remedy stand above it. */
const reasonLines = ({ reasons }: ImageRolled): readonly string[] =>
  [...Map.groupBy(reasons, ({ remedy }) => remedy)].flatMap(([remedy, same]) => [
    ...same.map(({ host, because }) => `  ${host === undefined ? '' : `${host}: `}${because}`),
    `    ${remedy}`,
  ]);

const linesOf = (rolled: ImageRolled, group: string, elapsedMs: number): readonly string[] => {
  const { outcome, image, launches, hosts, switchovers, suspended } = rolled;
  const left = hosts.filter((host) => host.image !== image);
  const template =
    launches === undefined || launches === image
      ? []
      : [`warning: the launch template of ${group} names ${launches}, which a new host would get`];
  if (outcome === 'done')
    return [
      `DONE after ${showDuration(elapsedMs)}: ${counted(hosts.length, 'host')} with ${image}, ${counted(switchovers, 'switchover')}`,
      ...template,
    ];
  if (outcome === 'planned')
    return [
      `${counted(left.length, 'host')} would get ${image}, and nothing speaks against it:`,
      ...left.map((one) => `  ${one.host}: ${one.image}`),
      ...template,
    ];
  return [
    `${outcome === 'refused' ? 'REFUSED' : 'STOPPED'} with ${left.length} of ${counted(hosts.length, 'host')} left:`,
    ...reasonLines(rolled),
    ...(suspended.length === 0
      ? []
      : [
          `warning: ${group} replaces no host until the command has run again (suspended: ${suspended.join(', ')})`,
        ]),
  ];
};

/** The options of this call that a remedy repeats. */
const givenWords = ({ options }: CommandContext, names: readonly string[]): readonly string[] =>
  names.flatMap((name) =>
    [options[name] ?? []]
      .flat()
      .flatMap((value) => (value === true ? [`--${name}`] : [`--${name}`, String(value)])),
  );

/** The policy has the rights for a roll only if it is printed for the group. */
const withPolicyOf = (group: string, error: unknown): unknown =>
  error instanceof ProviderError
    ? new ProviderError(
        error.fault,
        error.message,
        error.remedy.replace('iam-policy --fleet', `$& --group ${shellWord(group)}`),
      )
    : error;

export const run = async (ctx: CommandContext): Promise<Exit> => {
  const group = optionText(ctx.options, 'group') ?? ctx.env['HOSTKEEL_GROUP'];
  if (!group) throw fleetUsageError('name the Auto Scaling group: fleet image --group NAME');
  const to = optionText(ctx.options, 'to')?.trim();
  if (to !== undefined && !/^ami-[0-9a-f]{8,17}$/.test(to))
    throw fleetUsageError(`--to "${to}": expected the id of an image, such as ami-0123456789abcdef0`);
  for (const name of optionList(ctx.options, 'discard')) unitName(name, '--discard');
  const accepted = optionList(ctx.options, 'despite');
  const odd = accepted.find((name) => !/^[\w.-]+\/[\w.-]+$/.test(name));
  if (odd !== undefined)
    throw fleetUsageError(`--despite "${odd}": expected a service and its check, such as mysql/tables`);
  const limits = {
    timeoutMs: durationOf(ctx, 'timeout', '10m'),
    pauseMs: durationOf(ctx, 'interval', '2s', 100),
  };
  const fleet = await openFleet(ctx);
  const screen = new Screen(ctx);
  const repeated = givenWords(ctx, [
    'profile',
    'region',
    'discard',
    'downtime',
    'new-configuration',
    'despite',
  ]);
  const began = performance.now();
  const rolled = await rollImage(
    {
      ...limits,
      fleet,
      roots: await fleet.cloud.roots(),
      group,
      accepted,
      hostOptions: [
        ...givenWords(ctx, ['discard', 'downtime', 'new-configuration']),
        ...(accepted.length > 0 ? ['--degraded'] : []),
      ],
      acceptsConfiguration: optionFlag(ctx.options, 'new-configuration'),
      again: (image = to) =>
        ['agent', 'fleet', 'image', '--group', group, ...(image ? ['--to', image] : []), ...repeated]
          .map(shellWord)
          .join(' '),
      say: (line) => screen.say(safe(line)),
      // A log would fill with the rounds of a dozen waits. What a failed wait lacks is in the result.
      waiting: (level) => (screen.isLive ? roundsOn(screen, level) : () => undefined),
    },
    { to, isDryRun: optionFlag(ctx.options, 'dry-run') },
  ).catch((error: unknown) => Promise.reject(withPolicyOf(group, error)));
  screen.result('image', { group, ...rolled }, () =>
    linesOf(rolled, group, performance.now() - began).map(safe),
  );
  return exits[rolled.outcome];
};
