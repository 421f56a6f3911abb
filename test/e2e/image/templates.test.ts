/** The templates as Packer itself reads them; what it does not know it must at least be able to parse. */

import { copyFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ExecResult } from '../../../lab/bed/index.ts';
import { top } from '../../../lab/bed/paths.ts';
import { run } from '../../../lab/bed/run.ts';
import { ensurePacker } from '../../../lab/image/packer.ts';

const templates = join(top, 'packer');
const commit = 'abcdef0';

let room = '';
beforeEach(async () => {
  room = mkdtempSync(join(tmpdir(), 'hostkeel-packer-'));
  await ensurePacker();
}, 300_000);
afterEach(() => rmSync(room, { recursive: true, force: true }));

type Variables = { readonly [name: string]: string };

const packer = (
  command: readonly string[],
  folder: string,
  variables: Variables,
  input = '',
): Promise<ExecResult> => {
  const given = Object.entries(variables).flatMap(([name, value]) => ['-var', `${name}=${value}`]);
  const env = { HOME: room, CHECKPOINT_DISABLE: '1', AWS_ACCESS_KEY_ID: 'x', AWS_SECRET_ACCESS_KEY: 'x' };
  return run(['packer', ...command, ...given, folder], { env, input });
};

const validate = (folder: string, variables: Variables = {}, more: readonly string[] = []) =>
  packer(['validate', ...more], folder, variables);

describe('the template for Packer 1.6', () => {
  const folder = join(templates, 'packer-1.6');

  it.each(['mysql-orchestrator', 'pulsar-base', 'agent'])('takes %s on each distribution', async (image) => {
    for (const distribution of ['debian-12', 'debian-13', 'al2023']) {
      const { code, stdout, stderr } = await validate(folder, {
        image,
        distribution,
        commit,
        region: 'eu-west-1',
      });
      expect({ distribution, code, said: `${stdout}${stderr}`.trim() }).toEqual({
        distribution,
        code: 0,
        said: '',
      });
    }
  });

  // Packer evaluates locals in a random order.
  it("gives the image its specification's tags in every run", { repeats: 15 }, async () => {
    const variables = { image: 'postgresql', distribution: 'debian-13', commit, region: 'eu-west-1' };
    const { stdout } = await packer(['console'], folder, variables, 'local.tags["hostkeel:server"]\n');
    expect(stdout.trim()).toBe('postgresql-17');
  });

  it.each([
    [{ image: 'mysql' }, 'The image must be mysql-orchestrator, mariadb, postgresql, pulsar-base or agent.'],
    [{ distribution: 'debian-11' }, 'The distribution must be debian-12, debian-13 or al2023.'],
    [{ architecture: 'x64' }, 'The architecture must be amd64 or arm64.'],
    [{ commit: 'main' }, 'The commit must be 7 to 40 hexadecimal digits.'],
  ])('refuses %j', async (wrong, words) => {
    const good = { image: 'agent', distribution: 'debian-12', commit, region: 'eu-west-1' };
    const { code, stdout, stderr } = await validate(folder, { ...good, ...wrong });
    expect(code).toBe(1);
    expect(`${stdout}${stderr}`).toContain(words);
  });
});

/** Packer 1.6 knows neither these blocks nor this version; anything else that it says is an error of ours. */
const strange = /^Error: Unsupported (block type|argument|Packer Core version)$/;

it('the source for a current Packer is HCL', async () => {
  copyFileSync(join(templates, 'source.pkr.hcl'), join(room, 'file.pkr.hcl'));
  const { stdout, stderr } = await validate(room, {}, ['-syntax-only']);
  const errors = `${stdout}${stderr}`.split('\n').filter((line) => line.startsWith('Error: '));
  expect(errors.length).toBeGreaterThan(0);
  expect(errors.filter((line) => !strange.test(line))).toEqual([]);
});

it('both sources are equal, except for features of a current Packer', () => {
  const linesOf = (file: string): readonly string[] => {
    const text = readFileSync(join(templates, file), 'utf8');
    return text.slice(text.indexOf('source "amazon-ebs"')).trimEnd().split('\n').slice(0, -1);
  };
  const old = linesOf('packer-1.6/source.pkr.hcl');
  const current = linesOf('source.pkr.hcl');
  expect(current.slice(0, old.length)).toEqual(old);
  expect(current.slice(old.length).join('\n')).toMatch(/imds_support = "v2.0"[\s\S]*http_tokens +=/);
});
