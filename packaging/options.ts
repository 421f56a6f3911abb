/** How the programs are bundled; the build and the test of the bundle's layout share it. */
import { join } from 'node:path';
import type { BuildOptions } from 'esbuild';
import { bareBuiltins, lazyBuiltins, trim } from './trim.ts';

const top = join(import.meta.dirname, '..');

const common: BuildOptions = {
  bundle: true,
  platform: 'node',
  target: 'node26',
  absWorkingDir: top,
  minifySyntax: true,
  // The SDK's "main" files break lazy chunks; its ES modules do not.
  mainFields: ['module', 'main'],
  legalComments: 'none',
  logLevel: 'warning',
};

// CommonJS inside of ES module bundles asks for require().
const banner = {
  js: "import { createRequire as hostkeelRequire } from 'node:module'; const require = hostkeelRequire(import.meta.url);",
};

/** One entry, and a chunk for each `import()`: what a verb does not use is not read. `buildAgent` links them. */
export const agentOptions = (outdir: string): BuildOptions => ({
  ...common,
  entryPoints: { agent: 'src/cli.ts' },
  outdir,
  format: 'esm',
  splitting: true,
  plugins: [trim, bareBuiltins],
  outExtension: { '.js': '.mjs' },
});

export const loaderOptions = (outdir: string): BuildOptions => ({
  ...common,
  entryPoints: { agent: 'packaging/loader/agent.ts', compile: 'packaging/loader/compile.ts' },
  outdir,
  format: 'esm',
  outExtension: { '.js': '.mjs' },
});

/** CommonJS starts quickest, and nothing in it is loaded late. */
export const hookOptions = (outdir: string): BuildOptions => ({
  ...common,
  entryPoints: { hook: 'src/hook.ts' },
  outdir,
  format: 'cjs',
  outExtension: { '.js': '.cjs' },
});

/** One file: it must run while the disk of the rest does not answer. */
export const closeOptions = (outdir: string): BuildOptions => ({
  ...common,
  entryPoints: { close: 'src/close.ts' },
  outdir,
  format: 'esm',
  banner,
  plugins: [trim, lazyBuiltins],
  outExtension: { '.js': '.mjs' },
});

export const keeperOptions = (outdir: string): BuildOptions => ({
  ...closeOptions(outdir),
  entryPoints: { keeper: 'src/keeper.ts' },
});

/** Apart from the agent, which never waits for it. */
export const copyOptions = (outdir: string): BuildOptions => ({
  ...common,
  entryPoints: { copy: 'src/copy.ts' },
  outdir,
  format: 'esm',
  banner,
  plugins: [trim, lazyBuiltins],
  outExtension: { '.js': '.mjs' },
});
