/** Real clients that cancel a commit after half a second. Building them needs Java 25, Maven and Go on this machine. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { cached } from '../../../lab/bed/cache.ts';
import { must } from '../../../lab/bed/run.ts';

const sources = join(import.meta.dirname, 'drivers');
const jars = ['org.postgresql:postgresql:42.7.15', 'com.mysql:mysql-connector-j:26.10.0'];

/** Presses Ctrl-C in an interactive client. Arguments: the first number, and the client's command. */
const ctrlC = `n=$1 errors=0; shift
coproc client { exec "$@" > >(grep --line-buffered -E 'INSERT 0 1|Query OK|ERROR|^ready') 2>&1; }
exec 3<&"\${client[0]}" 4>&"\${client[1]}"
echo "SELECT 'ready';" >&4; read -r line <&3
while ((errors < 3)) && echo "INSERT INTO numbers VALUES ($n);" >&4; do
  read -rt 0.5 line <&3 || { echo "cancel $n"; kill -INT "$client_PID"; read -r line <&3 || exit; }
  case $line in INSERT* | Query*) echo "ok $n"; errors=0 ;; *) echo "$line" >&2; ((++errors)) ;; esac
  ((++n)); sleep 0.1
done`;

/** The commands of writers as lab/client/impatient.ts describes them. Their table is `numbers`. */
export const buildWriters = async () => {
  const folder = await cached({
    name: 'impatient-writers',
    inputs: [
      jars,
      ...['Writer.java', 'main.go', 'go.sum'].map((name) => readFileSync(join(sources, name), 'utf8')),
    ],
    build: async (draft) => {
      const how = { env: process.env as Readonly<Record<string, string>>, timeoutMs: 600_000 };
      for (const jar of jars)
        await must(
          ['mvn', '-B', '-ntp', 'dependency:copy', `-Dartifact=${jar}`, `-DoutputDirectory=${draft}`],
          how,
        );
      await must(['javac', '-d', draft, join(sources, 'Writer.java')], how);
      await must(['go', 'build', '-C', sources, '-buildvcs=false', '-o', join(draft, 'libpq')], how);
    },
  });
  const java = ['java', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', `${folder}:${folder}/*`];
  return {
    jdbc: (url: string, first: number) => [...java, 'Writer', url, `${first}`],
    libpq: (conninfo: string, first: number) => [join(folder, 'libpq'), conninfo, `${first}`],
    ctrlC: (client: readonly string[], first: number) => [
      'bash',
      '-c',
      ctrlC,
      'writer',
      `${first}`,
      ...client,
    ],
  };
};
