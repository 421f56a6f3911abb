/** What the actions of `agent fleet` write: progress on stderr, which a terminal redraws, and the result on stdout. */
import { accessSync, constants, mkdirSync } from 'node:fs';
import { resolve } from 'node:path';
import type { CommandContext } from '../../cli/command.ts';
import { type Host, unreachable } from '../../fleet/hosts.ts';
import type { Fleet } from '../../fleet/port.ts';
import { safeJson, some } from '../../fleet/text.ts';
import { messageOf } from '../../lib/message.ts';
import { wrong } from './options.ts';

/** ms between two lines of progress, on a terminal and in a log. */
const everyMs = { live: 200, plain: 5_000 };

export class Screen {
  readonly #ctx: CommandContext;
  #drawn = 0;
  #toldAt = performance.now();

  constructor(ctx: CommandContext) {
    this.#ctx = ctx;
  }

  get isLive(): boolean {
    return this.#ctx.live === true && this.#ctx.env['TERM'] !== 'dumb';
  }

  /** Takes away what `draw` drew. */
  clear(): void {
    if (this.#drawn > 0) this.#ctx.stderr.write(`\x1b[${this.#drawn}A\x1b[J`);
    this.#drawn = 0;
  }

  /** Lines that stay. */
  say(...lines: readonly string[]): void {
    this.clear();
    this.#ctx.stderr.write(lines.map((line) => `${line}\n`).join(''));
  }

  /** Lines that the next ones replace. They do not wrap, so that their number is known. */
  draw(lines: readonly string[]): void {
    const back = this.#drawn > 0 ? `\x1b[${this.#drawn}A\x1b[J` : '';
    this.#ctx.stderr.write(`${back}\x1b[?7l${lines.join('\n')}\n\x1b[?7h`);
    this.#drawn = lines.length;
  }

  /** One of many lines, of which only some are shown. */
  readonly progress = (line: string): void => {
    if (performance.now() - this.#toldAt < everyMs[this.isLive ? 'live' : 'plain']) return;
    this.#toldAt = performance.now();
    if (this.isLive) this.draw([line]);
    else this.say(line);
  };

  result(action: string, json: object, lines: () => readonly string[]): void {
    this.clear();
    const all =
      this.#ctx.format === 'json' ? [safeJson({ schema: `hostkeel/fleet-${action}/1`, ...json })] : lines();
    this.#ctx.stdout.write(all.map((line) => `${line}\n`).join(''));
  }
}

/** Names the hosts that cannot take a command, before anything is sent. */
export const sortOut = async ({ cloud }: Fleet, hosts: readonly Host[], screen: Screen) => {
  const down = await unreachable(cloud, hosts);
  const offline = hosts.flatMap(({ id, label }) =>
    down.has(id)
      ? [{ instance: id, host: label, outcome: 'offline', because: down.get(id) ?? '' } as const]
      : [],
  );
  for (const [because, same] of Map.groupBy(offline, (one) => one.because))
    screen.say(
      `not online: ${some(
        same.map(({ host }) => host),
        50,
      )}: ${because}`,
    );
  return { online: hosts.filter(({ id }) => !down.has(id)), offline };
};

/** Answers its absolute path: below a working directory that was deleted, Node's recursive mkdir never returns. */
export const makeFolder = (given: string): string => {
  try {
    const path = resolve(given);
    mkdirSync(path, { recursive: true });
    accessSync(path, constants.W_OK);
    return path;
  } catch (error) {
    throw wrong(`${given} cannot take the results: ${messageOf(error)}`);
  }
};
