/**
 * Keeps the program's bundles open while it runs. A package upgrade removes the old files, and may start the new version
 * only minutes later, after it has configured everything else. Until then, the old agent loads any code that it still needs
 * from the deleted files.
 */
import { existsSync, openSync, readdirSync, readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

/** `folder` holds the bundles; the sources of a checkout are not held. Open files cost this process no memory. */
export const holdProgram = (folder: string): void => {
  const names = readdirSync(folder).filter((name) => name.endsWith('.mjs'));
  if (names.length === 0) return;
  const held = new Map(
    names.map((name) => [pathToFileURL(join(folder, name)).href, openSync(join(folder, name), 'r')]),
  );
  registerHooks({
    resolve: (specifier, context, next) => {
      const url = URL.parse(specifier, context.parentURL)?.href ?? '';
      return held.has(url) ? { url, format: 'module', shortCircuit: true } : next(specifier, context);
    },
    load: (url, context, next) => {
      const file = held.get(url);
      // A bundle's name depends on its content, so a file that still exists is unchanged.
      if (file === undefined || existsSync(fileURLToPath(url))) return next(url, context);
      // Reads from the descriptor's current offset. That works once, and a module is loaded only once.
      return { format: 'module', source: readFileSync(file), shortCircuit: true };
    },
  });
};
