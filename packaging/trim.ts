/**
 * Leaves out of the bundle what libraries carry and the agent cannot reach, and makes lighter what they do when
 * they are loaded. Each rule is about a file of a dependency; test/integration/bundle.test.ts runs the result.
 */
import { readFile } from 'node:fs/promises';
import { createRequire, isBuiltin } from 'node:module';
import type { OnLoadResult, Plugin } from 'esbuild';

const require = createRequire(import.meta.url);
const js = (contents: string): OnLoadResult => ({ contents, loader: 'js' });

/**
 * The SDK's schemas name their keys by constants: `{ [_xN]: _m }`. A computed key counts as a side effect, so
 * all 3 400 shapes of EC2 would stay for the one call that is made. With the names written out they fall away.
 */
export const literalKeys = (source: string): string => {
  const names = new Map(
    [...source.matchAll(/^const (_\w+) = ("[^"\\]*");$/gm)].map(([, name, value]) => [name, value]),
  );
  return source.replaceAll(/\[(_\w+)\]:/g, (whole, name: string) => {
    const value = names.get(name);
    return value === undefined ? whole : `${value}:`;
  });
};

/** Connections are utf8mb4: no table of an East Asian character set is ever asked for. */
const noTable = (path: string): OnLoadResult =>
  js(`throw new Error(${JSON.stringify(`not in this bundle: ${path.replace(/^.*node_modules\//, '')}`)});`);

/**
 * 8 000 assignments take 10 ms at each start; the same as text takes one. Errors are named by their numbers; the other
 * half, numbers by name, only a pool or a server of the library asks for.
 */
const namesAsText = (path: string): OnLoadResult => {
  const names = Object.entries(require(path) as object).filter(([key]) => /^\d+$/.test(key));
  return js(`module.exports = JSON.parse(${JSON.stringify(JSON.stringify(Object.fromEntries(names)))});`);
};

/** It compiles WebAssembly when it is loaded, only to multiply faster what a GTID never holds. */
const withoutWasm = async (path: string): Promise<OnLoadResult> =>
  js(`var WebAssembly;\n${await readFile(path, 'utf8')}`);

export const trim: Plugin = {
  name: 'trim',
  setup(build) {
    build.onLoad({ filter: /client-[\w-]+\/dist-es\/schemas\/schemas_0\.js$/ }, async ({ path }) =>
      js(literalKeys(await readFile(path, 'utf8'))),
    );
    build.onLoad({ filter: /iconv-lite\/encodings\/tables\/[\w-]+\.json$/ }, ({ path }) => noTable(path));
    build.onLoad({ filter: /mysql2\/lib\/constants\/errors\.js$/ }, ({ path }) => namesAsText(path));
    build.onLoad({ filter: /\/long\/umd\/index\.js$/ }, ({ path }) => withoutWasm(path));
    // The whole library, with its probes of the internet. networkStats needs it only if no interface is named.
    build.onLoad({ filter: /systeminformation\/dist\/linux\/index\.js$/ }, () => js('module.exports = {};'));
    // On loading, it runs `ip link` for MAC addresses. That blocks, so no deadline would end it.
    build.onLoad({ filter: /systeminformation\/dist\/common\/host\.js$/ }, () =>
      js('exports.getUniqueMacAddresses = () => [];'),
    );
    // Certificates of a managed database, for a connection option that is never set.
    build.onLoad({ filter: /mysql2\/lib\/constants\/ssl_profiles\.js$/ }, () => js(''));
  },
};

/**
 * An import of `node:http` reads each of its exports, and one of them loads all of undici: 10 ms and 8 MB for
 * what nobody asked for. Taken as CommonJS does, each export is read when it is used.
 */
export const lazyBuiltins: Plugin = {
  name: 'lazy-builtins',
  setup(build) {
    build.onResolve({ filter: /^[a-z]+(:|\/|$)/ }, ({ path }) =>
      isBuiltin(path) ? { path, namespace: 'builtin', sideEffects: false } : undefined,
    );
    build.onLoad({ filter: /./, namespace: 'builtin' }, ({ path }) =>
      js(`module.exports = process.getBuiltinModule(${JSON.stringify(path)});`),
    );
  },
};

/** For chunks that packaging/link.ts turns into functions. An import of which nothing is used falls away. */
export const bareBuiltins: Plugin = {
  name: 'bare-builtins',
  setup(build) {
    build.onResolve({ filter: /^[a-z]+(:|\/|$)/ }, ({ path }) =>
      isBuiltin(path) ? { path, external: true, sideEffects: false } : undefined,
    );
  },
};
