/** Measures parts where each wants to be measured. A whole run takes hours, so a part that fails does not end it. */
import type { Host } from '../bed/index.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Options, Part, Result } from './part.ts';

export interface Labs {
  readonly withAlone: (measure: (host: Host) => Promise<void>) => Promise<void>;
  readonly withGroup: (measure: (cluster: Cluster) => Promise<void>) => Promise<void>;
}

export interface Observer {
  /** A stage of the part has given these results. */
  readonly measured: (part: Part, results: readonly Result[], ms: number) => void;
  /** The part has all its results. */
  readonly completed: (part: Part, results: readonly Result[]) => void;
  readonly failed: (part: Part, error: unknown) => void;
}

type Stage = 'here' | 'alone' | 'grouped';

const lastStageOf = ({ alone, grouped }: Part): Stage => {
  if (grouped) return 'grouped';
  return alone ? 'alone' : 'here';
};

/** Returns the parts that have failed. */
export const measureParts = async (
  parts: readonly Part[],
  options: Options,
  labs: Labs,
  observer: Observer,
): Promise<readonly Part[]> => {
  const results = new Map<Part, readonly Result[]>();
  const failed = new Set<Part>();
  const fail = (part: Part, error: unknown): void => {
    failed.add(part);
    observer.failed(part, error);
  };
  const due = (stage: Stage): readonly Part[] => parts.filter((part) => part[stage] && !failed.has(part));
  const measureEach = async (
    stage: Stage,
    measure: (part: Part) => Promise<readonly Result[]> | undefined,
  ) => {
    for (const part of due(stage)) {
      const began = performance.now();
      try {
        const fresh = (await measure(part)) ?? [];
        const all = [...(results.get(part) ?? []), ...fresh];
        results.set(part, all);
        observer.measured(part, fresh, performance.now() - began);
        if (stage === lastStageOf(part)) observer.completed(part, all);
      } catch (error) {
        fail(part, error);
      }
    }
  };
  /** Hosts that do not come up fail all the parts that need them. */
  const onHosts = async (stage: Stage, run: () => Promise<void>): Promise<void> => {
    if (due(stage).length === 0) return;
    await run().catch((error: unknown) => {
      for (const part of due(stage)) fail(part, error);
    });
  };
  await measureEach('here', (part) => part.here?.(options));
  await onHosts('alone', () =>
    labs.withAlone((host) => measureEach('alone', (part) => part.alone?.(host, options))),
  );
  await onHosts('grouped', () =>
    labs.withGroup((cluster) => measureEach('grouped', (part) => part.grouped?.(cluster, options))),
  );
  return [...failed];
};
