/** Rewrites the secret for an operator. No daemon loads this, and the hosts' policy does not allow it. */

import { randomUUID } from 'node:crypto';
import { readFile, realpath, stat } from 'node:fs/promises';
import { replaceFile } from '../../host/files/atomic.ts';
import { reveal } from '../../host/reveal.ts';
import { OperatorError } from '../../model/errors.ts';
import { Secret } from '../../model/secret.ts';
import type { AwsSource } from '../aws/client.ts';
import { send } from '../aws/send.ts';
import { readSecret } from './aws.ts';

export interface SecretEditor {
  /** The whole text. */
  read(): Promise<Secret>;
  /** All or nothing. Rejects if the secret is no longer `before`. */
  write(before: Secret, after: Secret): Promise<void>;
}

const changedMeanwhile = ({ name }: Secret): OperatorError =>
  new OperatorError('tempfail', `somebody else has just changed the secret ${name}`, 'run the command again');

export const fileEditor = (path: string): SecretEditor => ({
  read: async () => new Secret(path, '', await readFile(path, 'utf8')),
  write: async (before, after) => {
    const real = await realpath(path);
    const { mode, uid, gid } = await stat(real);
    if ((await readFile(real, 'utf8')) !== reveal([before])) throw changedMeanwhile(before);
    await replaceFile(real, reveal([after]), { mode: mode & 0o600, uid, gid });
  },
});

/** Moving AWSCURRENT fails unless it is on the version named. So a version is stored first, and then made current. */
export const awsEditor = (SecretId: string, source: AwsSource): SecretEditor => {
  const read = async (): Promise<Secret> => {
    const { text, version } = await readSecret(SecretId, source);
    return new Secret(SecretId, version, text);
  };
  const label = async (VersionStage: string, MoveToVersionId: string, RemoveFromVersionId?: string) => {
    const { sdk, client } = await source.clients.secretsManager();
    const command = new sdk.UpdateSecretVersionStageCommand({
      SecretId,
      VersionStage,
      MoveToVersionId,
      RemoveFromVersionId,
    });
    await send(source, 'secretsmanager:UpdateSecretVersionStage', client, command);
  };
  return {
    read,
    write: async (before, after) => {
      const { sdk, client } = await source.clients.secretsManager();
      const version = randomUUID();
      const command = new sdk.PutSecretValueCommand({
        SecretId,
        SecretString: reveal([after]),
        ClientRequestToken: version,
        VersionStages: ['hostkeel'],
      });
      await send(source, 'secretsmanager:PutSecretValue', client, command);
      // AWS deletes old versions that have no label. Terraform would then write its version again, over all keys.
      if (before.version.startsWith('terraform-')) await label(before.version, before.version);
      await label('AWSCURRENT', version, before.version).catch(async (error: unknown) => {
        // The first attempt may have worked, and its answer been lost.
        const current = (await read()).version;
        if (current !== version) throw current === before.version ? error : changedMeanwhile(before);
      });
    },
  };
};
