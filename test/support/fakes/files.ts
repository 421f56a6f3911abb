/** Files in memory, with mode, owner and time; kept previous versions as on disk. Records what was called. */
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import type { Clock } from '../../../src/host/clock/port.ts';
import type { Files, Space } from '../../../src/host/files/port.ts';
import { reveal } from '../../../src/host/reveal.ts';
import { OperatorError } from '../../../src/model/errors.ts';
import type { Entry, FileState, NewFile } from '../../../src/model/files.ts';

export interface FakeFile {
  readonly type: 'file' | 'directory' | 'link';
  readonly mode: number;
  readonly owner: string;
  readonly group: string;
  readonly content: string;
  readonly changedAt: number;
}

const sha256 = (content: string): string => createHash('sha256').update(content).digest('hex');

export class FakeFiles implements Files {
  readonly tree = new Map<string, FakeFile>();
  readonly previous = new Map<string, FakeFile | undefined>();
  readonly calls: string[] = [];
  /** Where other file systems are mounted, and their devices; the root's is 1. */
  readonly mounts = new Map<string, number>();
  readonly #clock: Clock;
  /** Set to let every change fail, as a full disk does. */
  trouble: OperatorError | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** What was there before the agent came. */
  put(path: string, content: string, look: Partial<FakeFile> = {}): this {
    const base = { type: 'file', mode: 0o644, owner: 'root', group: 'root' } as const;
    this.tree.set(path, { ...base, content, changedAt: this.#clock.now().wall, ...look });
    return this;
  }

  #begin(call: string): void {
    this.calls.push(call);
    if (this.trouble !== undefined) throw this.trouble;
  }

  async inspect(path: string, want?: { readonly text: boolean }): Promise<FileState> {
    const file = this.tree.get(path);
    if (file === undefined) return { path, type: 'absent' };
    const { type, mode, owner, group, content, changedAt } = file;
    const base = { path, type, mode, owner, group, changedAt, size: Buffer.byteLength(content) };
    if (type !== 'file') return base;
    return { ...base, sha256: sha256(content), ...(want?.text === true ? { text: content } : {}) };
  }

  async exists(path: string): Promise<boolean> {
    return this.tree.has(path);
  }

  async changedAt(path: string): Promise<number | undefined> {
    return this.tree.get(path)?.changedAt;
  }

  createdAt(path: string): Promise<number | undefined> {
    return this.changedAt(path);
  }

  fingerprint(content: NewFile['content']): string {
    return sha256(reveal(content));
  }

  async keep(path: string): Promise<void> {
    this.#begin(`keep ${path}`);
    this.previous.set(path, this.tree.get(path));
  }

  async kept(path: string): Promise<string | undefined> {
    const kept = this.previous.get(path);
    return kept?.type === 'file' ? kept.content : undefined;
  }

  async write({ path, mode, owner, group, content }: NewFile): Promise<{ readonly wrote: boolean }> {
    const now = this.tree.get(path);
    const text = reveal(content);
    const equal = now?.type === 'file' && now.content === text;
    if (equal && now.mode === mode && now.owner === owner && now.group === group) return { wrote: false };
    this.#begin(`write ${path}`);
    const changedAt = equal ? now.changedAt : this.#clock.now().wall;
    this.tree.set(path, { type: 'file', mode, owner, group, content: text, changedAt });
    return { wrote: true };
  }

  async restore(path: string): Promise<{ readonly restored: boolean }> {
    this.#begin(`restore ${path}`);
    if (!this.previous.has(path)) return { restored: false };
    const kept = this.previous.get(path);
    if (kept === undefined) return { restored: this.tree.delete(path) };
    const now = this.tree.get(path);
    if (now?.content === kept.content && now.mode === kept.mode) return { restored: false };
    this.tree.set(path, { ...kept, changedAt: this.#clock.now().wall });
    return { restored: true };
  }

  async remove(path: string): Promise<{ readonly removed: boolean }> {
    if (this.tree.get(path)?.type === 'directory') {
      throw new OperatorError('failed', `cannot remove ${path}: a directory is in its place`, 'move it away');
    }
    this.#begin(`remove ${path}`);
    return { removed: this.tree.delete(path) };
  }

  async ensureDirectory(request: { path: string; mode: number; owner: string; group: string }) {
    const { path, mode, owner, group } = request;
    const now = this.tree.get(path);
    if (now?.type === 'directory' && now.mode === mode && now.owner === owner && now.group === group) {
      return { changed: false };
    }
    this.#begin(`directory ${path}`);
    this.put(path, '', { type: 'directory', mode, owner, group });
    return { changed: true };
  }

  async read(path: string): Promise<string | undefined> {
    return this.tree.get(path)?.content;
  }

  async text(path: string): Promise<string | undefined> {
    return this.tree.get(path)?.content;
  }

  async bytes(path: string): Promise<Buffer> {
    const content = this.tree.get(path)?.content;
    if (content === undefined) throw new Error(`cannot read ${path}`);
    return Buffer.from(content);
  }

  async *pieces(path: string): AsyncIterable<Buffer> {
    const bytes = await this.bytes(path);
    for (let at = 0; at < bytes.length; at += 65_536) yield bytes.subarray(at, at + 65_536);
  }

  async end(path: string, most: number): Promise<{ size: number; bytes: Buffer }> {
    const bytes = await this.bytes(path);
    return { size: bytes.length, bytes: bytes.subarray(Math.max(0, bytes.length - most)) };
  }

  async list(path: string): Promise<readonly string[]> {
    const prefix = path.endsWith('/') ? path : `${path}/`;
    const below = [...this.tree.keys()].filter((one) => one.startsWith(prefix));
    return [...new Set(below.map((one) => one.slice(prefix.length).split('/')[0] ?? ''))].sort();
  }

  async entries(path: string): Promise<readonly Entry[]> {
    const names = await this.list(path);
    return names.map((name) => {
      const at = join(path, name);
      return { path: at, type: this.tree.get(at)?.type ?? 'directory' };
    });
  }

  async space(path: string): Promise<Space> {
    const [at = ''] = [...this.mounts.keys()]
      .filter((m) => `${path}/`.startsWith(`${m}/`))
      .toSorted()
      .reverse();
    return { freeBytes: 10 ** 10, totalBytes: 10 ** 11, device: this.mounts.get(at) ?? 1 };
  }
}
