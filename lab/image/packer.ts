/** Debian's Packer on the templates as they are: its AWS is the emulator, its instance a host of the bed. */

import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ImportKeyPairCommand } from '@aws-sdk/client-ec2';
import { ensurePackages } from '../apt.ts';
import { socketName } from '../aws/control.ts';
import type { Aws } from '../aws/index.ts';
import { clientsAt } from '../aws/world/clients.ts';
import { type Bed, baseImage, type ExecResult, type Host, packageFiles } from '../bed/index.ts';
import { top } from '../bed/paths.ts';
import { must } from '../bed/run.ts';

const templates = join(top, 'packer');

/** Debian 13 has no Packer. Debian 12's package needs only the C library, and has the builder for EC2 built in. */
export const ensurePacker = (): Promise<void> =>
  ensurePackages(['packer'], async () => packageFiles(await baseImage('debian-12'), ['packer']));

/** Lets Packer's key in, as cloud-init does at the first boot. */
const letIn = async (bed: Bed, aws: Aws, host: Host): Promise<string> => {
  const key = join(bed.directory, `key-${host.name}`);
  await must(['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-C', 'packer', '-f', key]);
  const open = readFileSync(`${key}.pub`, 'utf8');
  await host.run(['install', '-d', '-m', '0700', '-o', 'admin', '-g', 'admin', '/home/admin/.ssh']);
  await host.writeFile('/home/admin/.ssh/authorized_keys', open, { mode: 0o600, owner: 'admin:admin' });
  const { ec2 } = clientsAt(join(aws.directory, socketName));
  await ec2.send(new ImportKeyPairCommand({ KeyName: host.name, PublicKeyMaterial: Buffer.from(open) }));
  return key;
};

/** The template's source with what leads it here, before its last brace. */
const sourceFor = (aws: Aws, host: Host, key: string): string => {
  const text = readFileSync(join(templates, 'packer-1.6/source.pkr.hcl'), 'utf8').trimEnd();
  const here = {
    custom_endpoint_ec2: aws.endpoint,
    ssh_host: host.address,
    ssh_keypair_name: host.name,
    ssh_private_key_file: key,
  };
  const skipped = ['region_validation', 'credential_validation', 'metadata_api_check'];
  return [
    text.slice(0, -1),
    ...Object.entries(here).map(([name, value]) => `  ${name} = ${JSON.stringify(value)}`),
    ...skipped.map((name) => `  skip_${name} = true`),
    '}\n',
  ].join('\n');
};

export type Bake = (variables: { readonly [name: string]: string }) => Promise<ExecResult>;

/** Answers how to bake on this host; what Packer says and writes stands in `bake/` of the bed's directory. */
export const bakery = async (bed: Bed, aws: Aws, host: Host): Promise<Bake> => {
  await ensurePacker();
  await ensurePackages(['openssh-client']);
  const folder = join(bed.directory, 'bake');
  mkdirSync(folder);
  for (const name of ['hostkeel.pkr.hcl', 'prepare.sh', 'images'])
    symlinkSync(join(templates, name), join(folder, name));
  writeFileSync(join(folder, 'source.pkr.hcl'), sourceFor(aws, host, await letIn(bed, aws, host)));
  const env = {
    ...aws.environment,
    HOME: folder,
    TMPDIR: folder,
    CHECKPOINT_DISABLE: '1',
    PACKER_NO_COLOR: '1',
  };
  return (variables) => {
    const all = { region: 'eu-west-1', manifest: join(folder, 'manifest.json'), ...variables };
    const given = Object.entries(all).flatMap(([name, value]) => ['-var', `${name}=${value}`]);
    // At SIGTERM Packer cleans up in AWS, and keeps trying if the emulator has ended with it.
    const packer = ['timeout', '--kill-after=5', '0', 'packer'];
    return bed.execInNamespace([...packer, 'build', '-color=false', ...given, folder], {
      env,
      timeoutMs: 600_000,
    });
  };
};

export interface Manifest {
  readonly builds: readonly {
    readonly artifact_id: string;
    readonly custom_data: { readonly [key: string]: string };
  }[];
}

export const manifestOf = (bed: Bed): Manifest =>
  JSON.parse(readFileSync(join(bed.directory, 'bake/manifest.json'), 'utf8')) as Manifest;
