/** The OpenSearch example, with conda-forge's build in the places of the makers' package. It fetches 300 MB and starts a JVM. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { useBed } from '../../../lab/bed/fixture.ts';
import { baseImage, cached, withAgent } from '../../../lab/bed/index.ts';
import { must } from '../../../lab/bed/run.ts';

const wanted = 'opensearch=3.5.0';

const build = async (directory: string): Promise<void> => {
  const env = process.env as Readonly<Record<string, string>>;
  const into = ['-p', join(directory, 'opt/conda'), '--override-channels', '-c', 'conda-forge'];
  await must(['micromamba', 'create', '-y', '-q', '--always-copy', ...into, wanted], {
    env,
    timeoutMs: 600_000,
  });
  const layOut = `mkdir -p etc usr/share
    mv opt/conda/libexec/opensearch usr/share/opensearch
    mv usr/share/opensearch/config etc/opensearch
    mkdir usr/share/opensearch/plugins
    ln -s /opt/conda/lib/jvm usr/share/opensearch/jdk`;
  await must(['sh', '-ec', layOut], { cwd: directory });
};

const image = async () => {
  const below = await withAgent(await baseImage());
  const layer = await cached({ name: 'opensearch', inputs: [wanted, 1], build });
  return { ...below, layers: [layer, ...below.layers] };
};
const fixture = useBed('opensearch', image, [{ name: 'o1', memoryMb: 3_072 }]);
const sh = (script: string): Promise<string> =>
  fixture.bed.host('o1').run(['sh', '-ec', script], { timeoutMs: 300_000 });

it('starts by `agent once`, and is healthy on loopback only', async () => {
  // This build has no security plugin, and refuses settings that it does not know.
  await sh(`useradd --system --user-group opensearch
    chown -R opensearch: /etc/opensearch /usr/share/opensearch/logs
    grep -v -- -Eplugins.security /usr/share/hostkeel/examples/opensearch.yaml >/etc/hostkeel/agent.yaml
    agent once --wait --timeout 4m`);
  const { verdicts } = JSON.parse(await sh('agent check --format json || :')) as { verdicts: unknown };
  expect(verdicts).toContainEqual(
    expect.objectContaining({ check: 'health', outcome: 'pass', found: 'status = "green"' }),
  );
  expect(await sh("ss -Hltn | awk '{ print $4 }' | sort")).toMatch(
    /^\S*127\.0\.0\.1\]?:9200\n\S*127\.0\.0\.1\]?:9300\n$/,
  );
}, 360_000);
