/** The import graph of src/, from esbuild's metafile (values) and a scan (types). */
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix, relative } from 'node:path';
import { build } from 'esbuild';

export const top = join(import.meta.dirname, '..', '..', '..');

export interface Import {
  readonly from: string;
  /** Path below the repository, or the package's name. */
  readonly to: string;
  readonly typeOnly: boolean;
}

export const sources = (): readonly string[] =>
  readdirSync(join(top, 'src'), { recursive: true, encoding: 'utf8' })
    .filter((f) => /\.tsx?$/.test(f))
    .map((f) => posix.join('src', f))
    .sort();

export const textOf = (file: string): string => readFileSync(join(top, file), 'utf8');

const resolve = (from: string, specifier: string): string =>
  specifier.startsWith('.') ? posix.join(posix.dirname(from), specifier) : specifier;

const typeImports = (file: string): readonly Import[] =>
  [...textOf(file).matchAll(/(?:import|export) type [^;]*? from '([^']+)'/g)].map((m) => ({
    from: file,
    to: resolve(file, m[1] ?? ''),
    typeOnly: true,
  }));

/** Every import that stands in src/, from one entry that imports each file, so that none is missed. */
export const readGraph = async (): Promise<readonly Import[]> => {
  const files = sources();
  const { metafile } = await build({
    stdin: { contents: files.map((f) => `import './${f}';`).join('\n'), resolveDir: top },
    absWorkingDir: top,
    bundle: true,
    write: false,
    metafile: true,
    platform: 'node',
    format: 'esm',
    outdir: 'out',
    packages: 'external',
    logLevel: 'silent',
  });
  const { '<stdin>': _, ...inputs } = metafile.inputs;
  const values = Object.entries(inputs).flatMap(([from, input]) =>
    input.imports.map((i) => ({
      from,
      to: i.external === true ? i.path : relative('.', i.path),
      typeOnly: false,
    })),
  );
  return [...values, ...files.flatMap(typeImports)];
};

/** All that is reached from a file by value imports, packages included. */
export const reach = (graph: readonly Import[], start: string): ReadonlySet<string> => {
  const seen = new Set<string>();
  const todo = [start];
  for (let file = todo.pop(); file !== undefined; file = todo.pop()) {
    if (seen.has(file)) continue;
    seen.add(file);
    todo.push(...graph.filter((i) => i.from === file && !i.typeOnly).map((i) => i.to));
  }
  return seen;
};

/** Each way by which imports, those of types too, lead back to where they began: `a → b → a`. */
export const circles = (graph: readonly Import[]): readonly string[] => {
  const importsOf = Map.groupBy(graph, (i) => i.from);
  const done = new Set<string>();
  const visit = (file: string, way: readonly string[]): readonly string[] => {
    if (way.includes(file)) return [[...way.slice(way.indexOf(file)), file].join(' → ')];
    if (done.has(file)) return [];
    done.add(file);
    return (importsOf.get(file) ?? []).flatMap((i) => visit(i.to, [...way, file]));
  };
  return [...importsOf.keys()].flatMap((file) => visit(file, []));
};
