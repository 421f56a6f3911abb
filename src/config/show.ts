/** Shows the effective configuration, with defaults, and where each leaf was set. */
import { Document, isScalar, visit } from 'yaml';
import type { JsonObject } from '../model/json.ts';
import { configJsonSchema, withDefaults } from './json-schema.ts';
import type { LoadedConfig } from './load.ts';
import { isObject } from './merge.ts';
import { leavesOf, type Path, showPath } from './path.ts';
import { showOrigin } from './problem.ts';
import type { ProfileSchema } from './profiles.ts';

export interface ShownConfig {
  readonly config: JsonObject;
  /** Shown path of every leaf → `file:line:column`, or `default`. */
  readonly origins: { readonly [path: string]: string };
}

/** A host without a cluster has a name, and none of the other defaults of `cluster`. */
const withoutCluster = ({ cluster: _, ...rest }: JsonObject, { raw, config }: LoadedConfig): JsonObject => ({
  cluster: { name: config.cluster.name, ...(isObject(raw['cluster']) ? raw['cluster'] : {}) },
  ...rest,
  services: rest['services'] ?? {},
});

/** In the files' own notation: durations as written, references unresolved. */
export const shownConfig = (loaded: LoadedConfig, profiles: readonly ProfileSchema[]): ShownConfig => {
  const complete = withDefaults(configJsonSchema(profiles), loaded.raw);
  const whole = isObject(complete) ? complete : loaded.raw;
  const config = loaded.config.cluster.provider === 'alone' ? withoutCluster(whole, loaded) : whole;
  const origins = leavesOf(config).map(({ path }) => {
    const origin = loaded.origins.get(showPath(path));
    return [showPath(path), origin === undefined ? 'default' : showOrigin(origin)] as const;
  });
  return { config, origins: Object.fromEntries(origins) };
};

/** As YAML. With `origin`, a comment after each leaf says where it was set. */
export const shownConfigText = ({ config, origins }: ShownConfig, origin: boolean): string => {
  const document = new Document(config);
  if (origin) {
    const at = new Map<unknown, Path>([[document.contents, []]]);
    visit(document, {
      Pair: (_key, pair, ancestors) => {
        const key = isScalar(pair.key) ? String(pair.key.value) : String(pair.key);
        at.set(pair.value, [...(at.get(ancestors.at(-1)) ?? []), key]);
      },
      Node: (key, node, ancestors) => {
        if (typeof key === 'number') at.set(node, [...(at.get(ancestors.at(-1)) ?? []), key]);
        const from = key === 'key' ? undefined : origins[showPath(at.get(node) ?? [])];
        if (from !== undefined) node.comment = ` ${from}`;
      },
    });
  }
  // Without this, the comment of an empty list would be on a line of its own.
  return document.toString({ lineWidth: 0 }).replaceAll(/:\n *(\[\]|\{\})\n *(#.*)/g, ': $1 $2');
};
