/** Opens the agent: the starting point of every command that reads or changes the host. */

import { rewoundNote } from '../../cluster/reports/rewind.ts';
import { loadConfig } from '../../config/load.ts';
import type { Engine } from '../../engine/pass-deps.ts';
import { RoleLoop } from '../../engine/roles/loop.ts';
import { type Adapters, createAdapters } from '../../engine/wiring/adapters.ts';
import { createEngine, type EngineOptions } from '../../engine/wiring/engine.ts';
import { Poolers } from '../../host/sessions/poolers.ts';
import { fileStateStore } from '../../host/state/file.ts';
import { type StateHolder, stateHolder } from '../../host/state/holder.ts';
import type { Paths } from '../../model/config.ts';
import { afterRewind } from '../../model/rewind.ts';
import type { Rewind } from '../../model/roles.ts';
import type { SecretBundle } from '../../model/secret.ts';
import type { AgentState, OwnerRecord } from '../../model/state.ts';
import { takeEvents } from '../../operations/hooks/inbox/intake.ts';
import { RenewalsGranted } from '../../protocol/lease/renewals-granted.ts';
import { openAnswer, signRequest, verifyRequest } from '../../providers/peers/exchange.ts';
import { OwnNews } from '../../providers/peers/news.ts';
import { copyKeysOf, copyLoginOf, peerPurpose } from '../../providers/peers/sign.ts';
import { profiles } from '../../services/index.ts';
import { outlastsRoot } from '../../services/kept-notes.ts';
import { Agent, type AgentDeps } from '../agent.ts';
import type { PeerKey } from '../http/view-port.ts';
import { SavedState, savedStatePath } from '../root/saved-state.ts';
import type { OwnFactsSource } from '../run.ts';
import { type AssembleOptions, type Assembly, assemble } from './assembly.ts';
import { needsNoCluster, ownerFrom, ownerObjection } from './owner.ts';
import { objectionTo } from './reload-refusal.ts';

type Loaded = Awaited<ReturnType<typeof loadConfig>>;

export interface Opened {
  /** The paths of the configuration's files, as it was opened. */
  readonly sources: readonly string[];
  readonly adapters: Adapters;
  readonly state: StateHolder;
  readonly savedState: SavedState;
  readonly agent: Agent<Loaded, Assembly>;
  readonly journal: () => ReturnType<typeof takeEvents>;
  readonly own: OwnFactsSource;
  readonly proofs: RenewalsGranted;
  readonly poolers: Poolers;
  readonly news: OwnNews;
  readonly roleLoop: RoleLoop;
}

export interface OpenOptions {
  readonly paths: Paths;
  readonly env: { readonly [name: string]: string | undefined };
  /** For callers that apply plans: called with a bug that ended a stage. */
  readonly onBug?: EngineOptions['onBug'];
  readonly onLogged?: EngineOptions['onLogged'];
  readonly onRepaired?: EngineOptions['onRepaired'];
  /** A daemon watches continuously, so the timeouts of starting services count from now. */
  readonly isDaemon?: true;
  /** The caller renews a lease, as a daemon does. */
  readonly renews?: true;
  /** The caller will run cycles, so a configuration that does not own this host's state is refused. */
  readonly acts?: true;
  /** Instead of the configuration on disk. */
  readonly candidate?: Loaded;
  /** Extra time for readings, ms. Not for a process that holds a lease. */
  readonly startupMs?: number;
}

/** Saves the owner with the readings of each pass, so before anything is done in its name. */
const owned = (engine: Engine, state: StateHolder, owner: OwnerRecord): Engine => ({
  ...engine,
  remember: async (facts) => {
    await Promise.all([engine.remember(facts), state.update((before) => ({ ...before, owner }))]);
  },
});

/** Applies a rewind to the saved member list, which names the previous incarnation until a process of the new one saves its own. */
const rewound = (state: AgentState): AgentState => {
  const { members } = state;
  return members === undefined
    ? state
    : { ...state, members: { ...members, value: afterRewind(members.value, rewoundNote().whole(state)) } };
};

/** Returns the function that builds the cycle of a configuration, at the start and at each reload. */
const assembler = (
  {
    paths,
    env,
    onBug,
    onLogged,
    onRepaired,
    isDaemon,
    acts = isDaemon,
    renews = isDaemon,
    startupMs,
  }: OpenOptions,
  { adapters, state, savedState, own, poolers, ...shared }: Omit<Opened, 'agent' | 'journal' | 'sources'>,
): AgentDeps<Loaded, Assembly>['assemble'] => {
  const watchedSince = isDaemon === true ? adapters.clock.now().mono : undefined;
  const online = paths.root === '/';
  const common = {
    adapters,
    state,
    env,
    onBug,
    onLogged,
    onRepaired,
    online,
    watchedSince,
    isLimited: needsNoCluster,
  };
  const recordCopy = { path: `${paths.state}/record.json`, writes: isDaemon === true };
  const copies = { recordCopy, secretCopy: renews && { ...recordCopy, path: `${paths.state}/secret.json` } };
  let begun: { readonly rewind: Rewind | undefined } | undefined;
  const begin: AssembleOptions['begin'] = async ({ instance }, services) => {
    if (begun !== undefined) return begun;
    const news = acts && (await savedState.takeUp(state, instance, savedStatePath(services)));
    if (news) onLogged?.(news);
    state.amend(rewound);
    begun = { rewind: rewoundNote().whole(state.now()) };
    return begun;
  };
  return (loaded, see, signal, before) => {
    const engine: AssembleOptions['engine'] = (ports, config) =>
      owned(
        createEngine({ ...common, poolers, ports, config }),
        state,
        ownerFrom(paths.config, loaded.config),
      );
    const facts = () => own.facts?.() ?? {};
    return assemble(
      { adapters, loaded, state, ...copies, begin, see, before, own: facts, ...shared, engine, startupMs },
      signal,
    );
  };
};

/** Reads the configuration and the state. Contacts nothing else yet. */
export const openAgent = async (options: OpenOptions): Promise<Opened> => {
  const { paths, env, isDaemon, acts = isDaemon } = options;
  const load = () => loadConfig(paths.config, profiles);
  const loaded = options.candidate ?? (await load());
  const adapters = createAdapters(paths, env);
  const store = fileStateStore(`${paths.state}/state.json`, isDaemon && options.onLogged);
  const savedState = new SavedState(store, adapters.files, outlastsRoot);
  const state = stateHolder(savedState, rewound(await savedState.load()));
  const admitted = (next: Loaded): Loaded => {
    const objection = acts && ownerObjection(state.now().owner, ownerFrom(paths.config, next.config));
    if (objection !== undefined) throw objection;
    return next;
  };
  const parts = {
    adapters,
    state,
    savedState,
    own: {},
    poolers: new Poolers(adapters.clock),
    news: new OwnNews(adapters.clock),
    roleLoop: new RoleLoop(adapters.clock),
    proofs: new RenewalsGranted(adapters.clock.now().mono),
  };
  const agent = new Agent<Loaded, Assembly>(
    {
      load: async () => admitted(await load()),
      saved: state.saved,
      objection: objectionTo,
      assemble: assembler(options, parts),
    },
    admitted(loaded),
  );
  return {
    ...parts,
    agent,
    sources: loaded.sources.map(({ path }) => path),
    journal: () => takeEvents(paths, adapters.clock.now().wall),
  };
};

/** The key with which this agent and its peers authenticate each other; undefined if the secret has none. */
export const peerKeyOf = (bundle: SecretBundle): PeerKey | undefined =>
  bundle.credentials[peerPurpose] === undefined
    ? undefined
    : {
        verify: (query, header) => verifyRequest(query, header, bundle),
        signRequest: (request) => signRequest(request, bundle),
        openAnswer: (sealed, request) => openAnswer(sealed, request, bundle),
        copyKeys: () => copyKeysOf(bundle),
        copyLogin: () => copyLoginOf(bundle),
      };
