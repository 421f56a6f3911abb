/** Opens the agent: the starting point of every command that reads or changes the host. */
import { loadConfig } from '../config/load.ts';
import { Agent } from '../daemon/agent.ts';
import type { Engine } from '../daemon/cycle.ts';
import type { PeerKey } from '../daemon/http/view-port.ts';
import type { OwnBoard } from '../daemon/run.ts';
import { takeEvents } from '../failover/inbox/intake.ts';
import { ProofsGiven } from '../failover/lease/proofs-given.ts';
import { fileStateStore } from '../host/state/file.ts';
import { type StateHolder, stateHolder } from '../host/state/holder.ts';
import type { Paths } from '../model/config.ts';
import type { SecretBundle } from '../model/secret.ts';
import type { OwnerRecord } from '../model/state.ts';
import {
  copyKeyOf,
  copyLoginOf,
  nonceShape,
  peerPurpose,
  signatureHeader,
  signPeer,
  verifyWake,
  wakeHeader,
} from '../providers/peers/sign.ts';
import { profiles } from '../services/index.ts';
import { type Adapters, createAdapters } from './adapters.ts';
import { type Assembly, assemble } from './assembly.ts';
import { createEngine, type EngineOptions } from './engine.ts';
import { objectionTo } from './objection.ts';
import { needsNoCluster, ownerFrom, ownerObjection } from './owner.ts';

export interface Opened {
  readonly adapters: Adapters;
  readonly state: StateHolder;
  readonly agent: Agent<Awaited<ReturnType<typeof loadConfig>>, Assembly>;
  readonly journal: () => ReturnType<typeof takeEvents>;
  readonly own: OwnBoard;
  readonly proofs: ProofsGiven;
}

export interface OpenOptions {
  readonly paths: Paths;
  readonly env: { readonly [name: string]: string | undefined };
  /** For callers that apply plans: called with a bug that ended a stage. */
  readonly onBug?: EngineOptions['onBug'];
  /** A daemon watches continuously, so the timeouts of starting services count from now. */
  readonly isDaemon?: true;
  /** It will run cycles, as a daemon does. The configuration of another owner is refused then. */
  readonly acts?: true;
}

/** Saves the owner with the readings of each pass, so before anything is done in its name. */
const owned = (engine: Engine, state: StateHolder, owner: OwnerRecord): Engine => ({
  ...engine,
  remember: async (facts) => {
    await Promise.all([engine.remember(facts), state.update((before) => ({ ...before, owner }))]);
  },
});

/** Reads the configuration and the state. Contacts nothing else yet. */
export const openAgent = async ({
  paths,
  env,
  onBug,
  isDaemon,
  acts = isDaemon,
}: OpenOptions): Promise<Opened> => {
  const load = () => loadConfig(paths.config, profiles);
  const loaded = await load();
  const adapters = createAdapters(paths, env);
  const store = fileStateStore(`${paths.state}/state.json`);
  const state = stateHolder(store, await store.load());
  const admitted = (next: typeof loaded): typeof loaded => {
    const objection = acts && ownerObjection(state.now().owner, ownerFrom(paths.config, next.config));
    if (objection !== undefined) throw objection;
    return next;
  };
  const own: OwnBoard = {};
  const { mono } = adapters.clock.now();
  const proofs = new ProofsGiven(mono);
  const watchedSince = isDaemon === true ? mono : undefined;
  const online = paths.root === '/';
  const agent = new Agent<typeof loaded, Assembly>(
    {
      load: async () => admitted(await load()),
      saved: state.saved,
      objection: objectionTo,
      assemble: (now, see, signal, before) =>
        assemble(
          {
            adapters,
            loaded: now,
            state,
            recordCopy: { path: `${paths.state}/record.json`, writes: isDaemon === true },
            see,
            before,
            own: () => own.facts?.() ?? {},
            proofs,
            engine: (ports, config) =>
              owned(
                createEngine({
                  adapters,
                  state,
                  ports,
                  config,
                  env,
                  onBug,
                  online,
                  watchedSince,
                  isLimited: needsNoCluster,
                }),
                state,
                ownerFrom(paths.config, now.config),
              ),
          },
          signal,
        ),
    },
    admitted(loaded),
  );
  const journal = () => takeEvents(paths, adapters.clock.now().wall);
  return { adapters, state, agent, own, proofs, journal };
};

/** The key with which this agent and its peers authenticate each other; undefined if the secret has none. */
export const peerKeyOf = (bundle: SecretBundle): PeerKey | undefined =>
  bundle.credentials[peerPurpose] === undefined
    ? undefined
    : {
        header: signatureHeader,
        wakeHeader,
        nonceShape,
        sign: (body, nonce) => signPeer(body, nonce, bundle),
        isWake: (nonce, signature) => verifyWake(nonce, bundle, signature),
        copyKey: () => copyKeyOf(bundle),
        copyLogin: () => copyLoginOf(bundle),
      };
