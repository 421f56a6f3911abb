/**
 * Keeps a copy of the agent's state beside the data while the root volume is about to be replaced, and takes it up on the new one
 * (the lost-state rule in docs/internals/protocol.md). A save ends only when both are on disk, so the copy has every promise that
 * was published. It exists only while state.json says so: no agent goes on without knowing that it has to renew the copy.
 */
import { dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Files } from '../../host/files/port.ts';
import { decodeState } from '../../host/state/decode.ts';
import type { StateHolder } from '../../host/state/holder.ts';
import type { StateStore } from '../../host/state/port.ts';
import { isFields, parseJson } from '../../lib/json.ts';
import { withoutNotes } from '../../model/note.ts';
import { type DataPlaces, rootNote } from '../../model/root-replacement.ts';
import { type AgentState, emptyState } from '../../model/state.ts';

/** No copy, backup or rebuild reads or moves `lost+found`, and no server takes it for data. Undefined on a host without data. */
export const savedStatePath = (
  services: readonly { readonly places?: DataPlaces | undefined }[],
): string | undefined => {
  const [directory] = services.flatMap(({ places }) => places?.directories ?? []).toSorted();
  return directory && `${directory}/lost+found/.hostkeel-state.json`;
};

/** The other fields describe the files and units of the root volume, or hold the output of programs. */
const lastingFields: readonly string[] = [
  'members',
  'recordRead',
  'acknowledged',
  'closed',
  'voters',
  'holders',
  'pause',
  'drain',
] satisfies (keyof AgentState)[];

const byRoot = { owner: 'root', group: 'root' };

export class SavedState implements StateStore {
  readonly #store: StateStore;
  readonly #files: Files;
  readonly #keepsNote: (key: string) => boolean;
  /** The copy that may exist. Without `state`, its content is unknown. */
  #copy: { readonly path: string; readonly state?: AgentState } | undefined;

  constructor(store: StateStore, files: Files, keepsNote: (key: string) => boolean) {
    this.#store = store;
    this.#files = files;
    this.#keepsNote = keepsNote;
  }

  async load(): Promise<AgentState> {
    const state = await this.#store.load();
    const { path } = rootNote().read(state);
    this.#copy = path === undefined ? undefined : { path };
    return state;
  }

  async save(state: AgentState): Promise<void> {
    const { instance, path } = rootNote().read(state);
    if (this.#copy !== undefined && this.#copy.path !== path) {
      await this.#files.remove(this.#copy.path);
      this.#copy = undefined;
    }
    await this.#store.save(state);
    if (instance !== undefined && path !== undefined) await this.#write(path, instance, state);
  }

  /** For the start of an agent, before it has promised anything. Returns what it has found, if that is worth a line in the log. */
  async takeUp(state: StateHolder, instance: string, path: string | undefined): Promise<string | undefined> {
    const prepared = rootNote().read(state.now()).path;
    if (prepared !== undefined) {
      if ((await this.#read(prepared, instance)) !== undefined) return undefined;
      // A disk that cannot be read must not keep the agent from starting. The sweep deletes what may be on it.
      this.#copy = undefined;
      await state.update(() => emptyState);
      return `the state saved in ${prepared} is gone, so another root volume may have a newer one: the agent starts with an empty state`;
    }
    // The first pass on a root volume notes the owner.
    const saved = path && state.now().owner === undefined ? await this.#read(path, instance) : undefined;
    if (path === undefined || saved === undefined) return undefined;
    await state.update((now) => ({ ...now, ...saved }));
    await this.#files.remove(path);
    return `took up the state that was saved in ${path}`;
  }

  /** Deletes a copy that was not taken up, as on a volume that was mounted late. It must not run beside a save that makes one. */
  async sweep(path: string): Promise<void> {
    if (this.#copy === undefined && (await this.#files.exists(path))) await this.#files.remove(path);
  }

  async #write(path: string, instance: string, whole: AgentState): Promise<void> {
    const { notes } = withoutNotes(whole, (key) => !this.#keepsNote(key));
    const fields = Object.entries(whole).filter(([name]) => lastingFields.includes(name));
    const state: AgentState = { ...emptyState, ...Object.fromEntries(fields), notes };
    if (isDeepStrictEqual(this.#copy?.state, state)) return;
    this.#copy = { path };
    if (!(await this.#files.exists(dirname(path))))
      await this.#files.ensureDirectory({ path: dirname(path), mode: 0o700, ...byRoot });
    const content = `${JSON.stringify({ instance, state })}\n`;
    await this.#files.write({ path, mode: 0o600, ...byRoot, content: [content] });
    this.#copy = { path, state };
  }

  /** The directory above belongs to a server's account, so a file of any other owner is not the agent's. */
  async #read(path: string, instance: string): Promise<AgentState | undefined> {
    const file = await this.#files.inspect(path, { text: true }).catch(() => undefined);
    const found = file?.owner === byRoot.owner ? parseJson(file.text ?? '') : undefined;
    if (!isFields(found) || found['instance'] !== instance) return undefined;
    const decoded = decodeState(JSON.stringify(found['state'] ?? null));
    return decoded.kind === 'state' ? decoded.state : undefined;
  }
}
