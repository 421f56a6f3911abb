/**
 * `agent image apply FILE | verify [FILE] | seal | tags [NAME=VALUE…]`: builds machine images, and checks whether a host still matches its image.
 */

import { counted, styled } from '../../lib/style.ts';
import { type Exit, OperatorError } from '../../model/errors.ts';
import { type ImageTags, imageTagNames, namedImageTags } from '../../model/image-tags.ts';
import { UsageError } from '../../model/usage-error.ts';
import { type ImageReport, imageText } from '../../status/reports/image.ts';
import { type Command, type CommandContext, emit } from '../command.ts';
import { bugReporter } from '../failure.ts';
import { version } from './version.ts';

// The engine and zod load only here: help and completion must not wait for them.
const engine = () => import('../../image/run.ts');

const optionsOf = (ctx: CommandContext) => ({
  ...ctx,
  doing: (line: string): void => void ctx.stderr.write(`${line}\n`),
  onBug: bugReporter(ctx),
});

const printImageReport = (ctx: CommandContext, report: ImageReport, bad: Exit): Exit => {
  emit(ctx, report, () => imageText(report, styled(ctx.colour)));
  return report.findings.length === 0 ? 'ok' : bad;
};

const apply = async (ctx: CommandContext): Promise<Exit> => {
  const [, file] = ctx.args;
  if (file === undefined) throw new UsageError('image apply needs the file of a specification');
  const steps = await (await engine()).applyImage(file, optionsOf(ctx));
  emit(ctx, { schema: 'hostkeel/image-apply/1', file, steps }, () =>
    steps === 0
      ? 'nothing to do: the machine matches the specification'
      : `done in ${counted(steps, 'step')}`,
  );
  return 'ok';
};

const verify = async (ctx: CommandContext): Promise<Exit> => {
  const { image, findings } = await (await engine()).verifyImage(ctx.args[1], optionsOf(ctx));
  return printImageReport(ctx, { schema: 'hostkeel/image-verify/1', image, findings }, 'failed');
};

const seal = async (ctx: CommandContext): Promise<Exit> => {
  const { image, findings, removed } = await (await engine()).sealImage(optionsOf(ctx));
  return printImageReport(ctx, { schema: 'hostkeel/image-seal/1', image, findings, removed }, 'refused');
};

const claimedTags = (words: readonly string[]): { readonly [name: string]: string } => {
  const names: readonly string[] = Object.values(imageTagNames);
  return Object.fromEntries(
    words.map((word) => {
      const [, name = '', value = ''] = /^([^=]*)=(.*)$/s.exec(word) ?? [];
      if (names.includes(name)) return [name, value];
      throw new UsageError(`image tags takes NAME=VALUE with one of ${names.join(', ')}, not "${word}"`);
    }),
  );
};

/** Where Packer gets the values of these tags from. */
const declaration = ({ server, collation, release }: ImageTags, names: readonly string[]): string =>
  [
    ...(names.some((name) => name !== imageTagNames.release)
      ? [`write "tags: { server: ${server}, collation: ${collation} }" into the specification`]
      : []),
    ...(names.includes(imageTagNames.release)
      ? [`give Packer -var 'tags={"${imageTagNames.release}"="${release}"}'`]
      : []),
  ].join(', and ');

const tags = async (ctx: CommandContext): Promise<Exit> => {
  const claimed = claimedTags(ctx.args.slice(1));
  const observed = await (await engine()).observeTags(version.version, optionsOf(ctx));
  const named = namedImageTags(observed);
  emit(ctx, { schema: 'hostkeel/image-tags/1', tags: named }, () =>
    Object.entries(named)
      .map(([name, value]) => `${name}=${value}`)
      .join('\n'),
  );
  const wrong = Object.entries(claimed).filter(([name, value]) => named[name] !== value);
  if (wrong.length > 0)
    throw new OperatorError(
      'failed',
      wrong
        .map(([name, value]) => `${name} would be "${value}", but this machine has "${named[name]}"`)
        .join('; '),
      `if the machine is as you want it, ${declaration(
        observed,
        wrong.map(([name]) => name),
      )}`,
    );
  return 'ok';
};

const actions: { readonly [action: string]: (ctx: CommandContext) => Promise<Exit> } = {
  apply,
  verify,
  seal,
  tags,
};

export const command: Command = {
  usage: ['apply FILE', 'verify [FILE]', 'seal', 'tags [NAME=VALUE…]'],
  about:
    'FILE is an image specification. Without FILE, "verify" compares the host with the specification\n' +
    'stored in its image, and ignores services and their configuration. "seal" deletes only files that it\n' +
    'knows by name, and refuses (exit 4) an image that contains data, an identity or a secret. With\n' +
    '--root DIR, these three act on the image mounted at DIR.',
  actions: {
    apply: 'make this machine match the specification',
    verify: 'list the differences from the specification; exit 1 if there are any',
    seal: 'remove machine-specific files, as the last step before the snapshot',
    tags: 'print the tags that an image of this machine needs for a roll; exit 1 if a named one differs',
  },
  maxArgs: 4,
  options: [],
  run: async (ctx) => {
    const extra = ctx.args[0] === 'tags' ? undefined : ctx.args[2];
    if (extra !== undefined) throw new UsageError(`image ${ctx.args[0]} does not take "${extra}"`);
    const action = actions[ctx.args[0] ?? ''];
    return action === undefined ? 'usage' : action(ctx);
  },
};
