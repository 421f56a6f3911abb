/** The bed's network can be cut as real ones are: by the wire, and silently between some and not others. */
import { networkInterfaces } from 'node:os';
import { afterEach, describe, expect, it } from 'vitest';
import { useBed } from '../../../lab/bed/fixture.ts';
import { type Bed, baseImage, withBed } from '../../../lab/bed/index.ts';

/** The error of a connection to an unused port shows whether packets get there and back. */
const probe = async (bed: Bed, from: string, to: string): Promise<string> => {
  const script = `exec 3<>/dev/tcp/${to}/9`;
  const { code, stderr } = await bed.host(from).exec(['timeout', '0.7', 'bash', '-c', script]);
  if (code === 124) return 'silence';
  return /Connection refused/.test(stderr) ? 'there' : stderr;
};

describe('the network of a bed', () => {
  const fixture = useBed('it-net', baseImage, [
    { name: 'alpha' },
    { name: 'beta' },
    { name: 'gamma', address: '10.77.0.40' },
  ]);
  const reach = (from: string, to: string) => probe(fixture.bed, from, to);
  afterEach(() => fixture.bed.heal());

  it('connects hosts with each other, with the bridge and with the metadata address', async () => {
    expect(await reach('alpha', '10.77.0.12')).toBe('there');
    expect(await reach('beta', '10.77.0.40')).toBe('there');
    expect(await reach('alpha', fixture.bed.address)).toBe('there');
    expect(await reach('alpha', '169.254.169.254')).toBe('there');
  });

  it('shows nothing on the interfaces of the machine', () => {
    const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
    expect(
      all.filter(({ address }) => address.startsWith('10.77.0.') || address.startsWith('169.254.169.')),
    ).toEqual([]);
  });

  it('shows the host behind a connection by its source address', async () => {
    const listen =
      "const s = require('net').createServer((c) => c.end(c.remoteAddress)).listen(7000, '10.77.0.1', () => console.log('up'))";
    const server = fixture.bed.spawnInNamespace([process.execPath, '-e', listen]);
    await new Promise((resolve) => server.stdout?.once('data', resolve));
    const ask = 'exec 3<>/dev/tcp/10.77.0.1/7000; cat <&3';
    expect(await fixture.bed.host('beta').run(['bash', '-c', ask])).toBe('10.77.0.12');
    server.kill();
  });

  it('partitions some from others without an answer, and heals', async () => {
    await fixture.bed.partition(['alpha'], ['beta', 'bridge']);
    expect(await reach('alpha', '10.77.0.12')).toBe('silence');
    expect(await reach('beta', '10.77.0.11')).toBe('silence');
    expect(await reach('alpha', '10.77.0.1')).toBe('silence');
    expect(await reach('alpha', '10.77.0.40')).toBe('there');
    expect(await reach('beta', '10.77.0.40')).toBe('there');
    expect(await reach('beta', '10.77.0.1')).toBe('there');
    await fixture.bed.heal();
    expect(await reach('alpha', '10.77.0.12')).toBe('there');
  });

  it('cuts and reconnects a wire; the host keeps its address, and a cut wire stays cut when the host boots', async () => {
    const beta = fixture.bed.host('beta');
    await beta.cutWire();
    expect(await reach('alpha', '10.77.0.12')).not.toBe('there');
    expect(await reach('beta', '10.77.0.40')).not.toBe('there');
    expect(await beta.run(['ip', '-4', '-o', 'addr', 'show', 'host0'])).toContain('10.77.0.12/24');
    await beta.powerOff();
    await beta.boot();
    expect(await reach('beta', '10.77.0.40')).not.toBe('there');
    await beta.mendWire();
    await expect.poll(() => reach('alpha', '10.77.0.12'), { timeout: 10_000 }).toBe('there');
  });

  it('is another one in a second bed, which has the same addresses at the same time', async () => {
    await withBed({ name: 'it-net2', image: await baseImage() }, async (other) => {
      const twin = await other.addHost({ name: 'alpha' });
      await twin.boot();
      await twin.writeFile('/etc/who', 'the other');
      expect(twin.address).toBe(fixture.bed.host('alpha').address);
      expect((await fixture.bed.host('alpha').exec(['cat', '/etc/who'])).code).toBe(1);
      expect(await probe(other, 'alpha', '10.77.0.1')).toBe('there');
    });
    expect(await reach('alpha', '10.77.0.12')).toBe('there');
  });

  it('refuses names and addresses that are taken or too long', async () => {
    const { bed } = fixture;
    await expect(bed.addHost({ name: 'alpha' })).rejects.toThrow('the bed has alpha (10.77.0.11) already');
    await expect(bed.addHost({ name: 'delta', address: '10.77.0.40' })).rejects.toThrow(
      'the bed has gamma (10.77.0.40) already',
    );
    await expect(bed.addHost({ name: 'much-too-long' })).rejects.toThrow('much-too-long: a host');
    expect(() => bed.host('nobody')).toThrow('no host nobody in bed it-net; there are: alpha, beta, gamma');
  });

  it('gives name and address of a removed host to its replacement, which is blank', async () => {
    const { bed } = fixture;
    await bed.host('gamma').writeFile('/etc/old', 'x');
    await bed.removeHost('gamma');
    const gamma = await bed.addHost({ name: 'gamma', address: '10.77.0.40' });
    await gamma.boot();
    expect((await gamma.exec(['test', '-e', '/etc/old'])).code).toBe(1);
    await expect.poll(() => reach('alpha', '10.77.0.40'), { timeout: 10_000 }).toBe('there');
  });
});
