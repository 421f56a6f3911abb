/** Services that answer a line, in memory, with the real one's limits. Records the questions. */

import { reveal } from '../../../src/host/reveal.ts';
import {
  defaultMaxBytes,
  type LineAnswer,
  type LineQuestion,
  type Lines,
} from '../../../src/host/tcp/port.ts';
import { DeadlineExceeded, withDeadline } from '../../../src/lib/deadline.ts';
import type { CallContext } from '../../../src/model/call.ts';

/** A text is answered and then closed, unless it `stays`; `drip` begins to answer and never closes. */
export type FakeService =
  | { readonly says: (line: string) => string; readonly stays?: true }
  | 'unconnected'
  | 'silent'
  | 'drip'
  | 'closing'
  | 'dropping'
  | 'unreachable';

const begun = 'half an';

export class FakeLines implements Lines {
  readonly calls: LineQuestion[] = [];
  readonly #services = new Map<string, FakeService>();

  /** `where` is "host:port". A later one for the same place replaces it. */
  on(where: string, service: FakeService): this {
    this.#services.set(where, service);
    return this;
  }

  /** Nothing listens there any more. */
  off(where: string): this {
    this.#services.delete(where);
    return this;
  }

  async ask(question: LineQuestion, ctx: CallContext): Promise<LineAnswer> {
    ctx.signal.throwIfAborted();
    this.calls.push(question);
    const service = this.#services.get(`${question.host}:${question.port}`);
    if (service === undefined) return { kind: 'refused' };
    if (typeof service === 'object') {
      const text = service.says(reveal([...(question.login ?? []), question.line]));
      if (question.reply !== undefined) return this.#converse(service.says, text, question.reply, ctx);
      return service.stays === true && question.packet !== true
        ? this.#wait('drip', ctx, text)
        : this.#say(text, question);
    }
    switch (service) {
      case 'unreachable':
        return { kind: 'unreachable', because: 'there is no route to the host' };
      case 'closing':
        return { kind: 'closed' };
      case 'dropping':
        return { kind: 'dropped', text: begun };
      default:
        return this.#wait(service, ctx);
    }
  }

  /** Such a service stays, and says whole packets. */
  async #converse(
    says: (line: string) => string,
    first: string,
    reply: NonNullable<LineQuestion['reply']>,
    ctx: CallContext,
  ): Promise<LineAnswer> {
    let text = first;
    for (let at = 0; at + 4 <= text.length;) {
      const rest = Buffer.from(text.slice(at), 'latin1');
      const end = 4 + rest.readUInt32BE(0);
      if (end > rest.length) break;
      at += end;
      const next = reply(rest.subarray(4, end));
      if (next === undefined) return { kind: 'answer', text };
      if (next.length > 0) text += says(next.toString('latin1'));
    }
    return this.#wait(text === '' ? 'silent' : 'drip', ctx, text);
  }

  #say(text: string, { maxBytes = defaultMaxBytes }: LineQuestion): LineAnswer {
    const bytes = Buffer.from(text);
    if (bytes.length === 0) return { kind: 'closed' };
    return bytes.length > maxBytes
      ? { kind: 'too-long', maxBytes, text: bytes.subarray(0, maxBytes).toString() }
      : { kind: 'answer', text };
  }

  async #wait(
    how: 'unconnected' | 'silent' | 'drip',
    ctx: CallContext,
    text: string = begun,
  ): Promise<LineAnswer> {
    try {
      return await withDeadline(ctx, () => new Promise<never>(() => {}));
    } catch (error) {
      if (!(error instanceof DeadlineExceeded)) throw error;
      const { afterMs } = error;
      return how === 'drip' ? { kind: 'unfinished', afterMs, text } : { kind: how, afterMs };
    }
  }
}
