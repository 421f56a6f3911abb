/** What root may ask of a rebuild of this host's server. */
import type { RebuildReport } from '../../report/rebuild.ts';
import { done } from './done.ts';
import type { Routes } from './server.ts';

export interface RebuildWish {
  /** Nothing of the old data is kept. */
  readonly discards: boolean;
  /** Also when the server is well. */
  readonly anyway: boolean;
}

export interface RebuildControl {
  /** `go`: begins it when nothing speaks against it, and does not wait for its end. */
  ask(wish: RebuildWish, go: boolean): Promise<RebuildReport>;
  /** The last one that was begun. */
  progress(): RebuildReport;
  /** `go`: removes what earlier ones have kept. */
  forget(wish: RebuildWish, go: boolean): Promise<RebuildReport>;
}

const wishOf = (query: URLSearchParams): RebuildWish => ({
  discards: query.get('discard') === 'yes',
  anyway: query.get('anyway') === 'yes',
});

export const rebuildRoutes = (control: RebuildControl) =>
  ({
    get: { '/rebuild': () => done(async () => control.progress()) },
    post: {
      '/rebuild': ({ query }) => done(() => control.ask(wishOf(query), query.get('go') === 'yes')),
      '/rebuild-forget': ({ query }) => done(() => control.forget(wishOf(query), query.get('go') === 'yes')),
    },
  }) satisfies Routes;
