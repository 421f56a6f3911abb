/** The cut of a live drill: what removes it comes first, and it ends whatever happens meanwhile. */
import { expect, it } from 'vitest';
import { againstCut, stayWith, whileCut } from '../../../../src/cli/commands/drill-cut.ts';
import type { LedgerDeps } from '../../../../src/cli/commands/drill-ledger.ts';
import type { Processes } from '../../../../src/host/processes/port.ts';
import { Secret } from '../../../../src/model/secret.ts';
import { cutRules, sshPorts } from '../../../../src/operations/drill/cut.ts';

const cut = { ms: 29_500, peers: ['10.0.0.2', '10.0.0.3'], port: 3306 };

const sockets = `ESTAB 0 0 10.0.0.1:2222 10.0.0.2:50000 users:(("sshd-session",pid=7,fd=4))
ESTAB 0 0 [::ffff:10.0.0.1]:2200 [::ffff:10.0.0.3]:50001 users:(("sshd",pid=8,fd=4),("sshd",pid=9,fd=4))
ESTAB 0 0 10.0.0.1:3306 10.0.0.2:50002 users:(("mariadbd",pid=10,fd=40))
`;

const hostWith = (trouble: { readonly fails?: string; readonly lacks?: string } = {}) => {
  const ran: string[] = [];
  const run: Processes['run'] = async ([program = '']) => {
    if (program === trouble.lacks) throw new Error(`cannot run ${program}: ENOENT`);
    ran.push(program);
    const code = program === trouble.fails ? 1 : 0;
    return { code, signal: null, stdout: sockets, stderr: 'not permitted\nmore', timedOut: false };
  };
  return { ran, run };
};

it('each peer expires by itself, and nothing else is dropped', () => {
  const rules = cutRules(cut, [22]);
  expect(rules).toContain('elements = { 10.0.0.2 timeout 30s, 10.0.0.3 timeout 30s }');
  expect(rules.split('\n').filter((line) => line.includes('drop') && !line.includes('@peers'))).toEqual([]);
});

it('SSH passes on the ports that its sessions use', () => {
  expect(sshPorts(sockets)).toEqual([22, 2222, 2200]);
  expect(sshPorts('')).toEqual([22]);
});

it('is refused where nft is missing or does not take the rules, and needs no ss', async () => {
  expect(await againstCut(hostWith({ lacks: 'ss' }), cut)).toEqual([]);
  expect(await againstCut(hostWith({ lacks: 'nft' }), cut)).toMatchObject([
    { remedy: expect.stringContaining('install the package nftables') },
  ]);
  expect(await againstCut(hostWith({ fails: 'nft' }), cut)).toMatchObject([
    { because: 'nft rejects the firewall rules for the cut: not permitted' },
  ]);
});

it('ends when the drill is interrupted', async () => {
  const host = hostWith();
  await expect(whileCut(host, cut, () => Promise.reject(new Error('interrupted')))).rejects.toThrow(
    'interrupted',
  );
  expect(host.ran).toEqual(['ss', 'systemd-run', 'nft', 'systemctl']);
});

it("makes no rule without the unit that removes it, and does not stop another drill's", async () => {
  const host = hostWith({ fails: 'systemd-run' });
  await expect(whileCut(host, cut, async () => undefined)).rejects.toThrow('this host was not cut off');
  expect(host.ran).toEqual(['ss', 'systemd-run']);
});

it('the client that stays notes only what was acknowledged', async () => {
  const stop = new AbortController();
  const answers = [false, true, false];
  const query = async () => {
    const isOk = answers.shift();
    if (answers.length === 0) stop.abort();
    if (!isOk) throw new Error('read-only');
    return [];
  };
  const clock = { now: () => ({ wall: 5, mono: 5 }), sleep: async () => undefined };
  const credential = { username: 'drill', password: new Secret('drill', 'once', 'x') };
  const deps: LedgerDeps = { clock, sql: { query }, addresses: [], port: 3306, credential };
  expect(await stayWith(deps, '10.0.0.1', stop.signal)).toEqual([
    { n: 1_000_000_001, by: '10.0.0.1', at: 5 },
  ]);
});
