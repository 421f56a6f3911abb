/** This machine's distribution's PgBouncer, with the agent's files, beside a router on loopback. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { must } from '../../../lab/bed/run.ts';
import { reveal } from '../../../src/host/reveal.ts';
import type { Credential } from '../../../src/model/secret.ts';
import { configText, rulesText, usersText } from '../../../src/services/router/pooler/pgbouncer.ts';
import { type Limits, type Pooled, pooledOf } from '../../../src/services/router/pooler/settings.ts';
import { account, type startRouter } from './loopback.ts';

/** The package would start a service, and bring Debian's wrappers of psql. So it is only unpacked. */
const unpack = `cd "$0"
get() { apt-get download -q pgbouncer $(apt-cache depends -i pgbouncer | grep -Eo 'lib(c-?ares|event)[^ >]*'); }
{ get || { apt-get update -q; get; }; } >&2
for deb in *.deb; do dpkg-deb -x "$deb" .; done
cp -P usr/lib/*/lib*.so.* .
dpkg-deb -f pgbouncer_*.deb Version`;

export const unpackPgbouncer = async () => {
  const top = mkdtempSync(join(tmpdir(), 'hostkeel-pgbouncer-'));
  chmodSync(top, 0o755);
  const version = await must(['flock', '/run/lock/hostkeel-apt', 'sh', '-ec', unpack, top], {
    timeoutMs: 600_000,
  });
  const start = async (
    router: Awaited<ReturnType<typeof startRouter>>,
    logins: readonly Credential[],
    limits: readonly Limits[] = [],
  ) => {
    const input = pooledOf(router.input) as Pooled;
    const places = router.places.pooler;
    writeFileSync(places.files.config, configText(input, version, places));
    writeFileSync(places.files.users, reveal(usersText(logins)));
    writeFileSync(places.files.rules, rulesText(limits));
    const child = spawn(join(top, 'usr/sbin/pgbouncer'), [places.files.config], {
      ...account,
      env: { LD_LIBRARY_PATH: top },
    });
    const exited = once(child, 'exit');
    const said = [] as string[];
    child.stderr.on('data', (text) => said.push(String(text)));
    onTestFinished(async ({ task }) => {
      child.kill('SIGKILL');
      await exited;
      if (task.result?.state === 'fail') console.error(said.join('').slice(-4_000));
    });
    await expect
      .poll(() => existsSync(`${places.runtime}/.s.PGSQL.${input.pooler.port}`), { timeout: 60_000 })
      .toBe(true);
    return { host: router.host, port: input.pooler.port };
  };
  return { start, remove: () => rmSync(top, { recursive: true }) };
};
