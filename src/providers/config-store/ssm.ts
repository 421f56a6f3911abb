/**
 * The stored configuration in one SSM parameter. PutParameter has no condition, so a writer appends the number that it expects its
 * version to get. A version with another number has lost a race, and readers skip it.
 */

import { sha256 } from '../../lib/sha256.ts';
import { ProviderError } from '../../model/errors.ts';
import type { ConfigVersion } from '../../model/stored-config.ts';
import type { AwsSource } from '../aws/client.ts';
import { undefinedOn } from '../aws/errors.ts';
import { allPages } from '../aws/pages.ts';
import { send } from '../aws/send.ts';
import type { ConfigStore } from './port.ts';

interface Parameter {
  readonly Value?: string | undefined;
  readonly Type?: string | undefined;
  readonly Version?: number | undefined;
  readonly LastModifiedDate?: Date | undefined;
  readonly LastModifiedUser?: string | undefined;
}

/** An advanced parameter holds 8,192 bytes, with the mark. */
const maxBytes = 8_100;

/** With the text's digest, so that a mark has no effect once somebody has edited the text in the console. */
const marked = (text: string, expected: number): string =>
  `${text}\n# hostkeel-version: ${expected} ${sha256(text).slice(0, 12)}`;

export const ssmConfigStore = (store: string, Name: string, source: AwsSource): ConfigStore => {
  const versionOf = (parameter: Parameter): ConfigVersion | undefined => {
    const { Value = '', Version, LastModifiedDate, LastModifiedUser: by } = parameter;
    const [, text = Value, expected] = /^(.*)\n# hostkeel-version: (\d+) \w+\s*$/s.exec(Value) ?? [];
    if (Value === marked(text, Number(expected)) && Number(expected) !== Version) return undefined;
    const at = Math.floor((LastModifiedDate?.getTime() ?? 0) / 1_000) * 1_000;
    return { store, id: String(Version), at, text, by };
  };
  const head = async (): Promise<Parameter | undefined> => {
    const { sdk, client } = await source.clients.ssm();
    const answer = await source.call('ssm:GetParameter', (abortSignal) =>
      client
        .send(new sdk.GetParameterCommand({ Name }), { abortSignal })
        .catch(undefinedOn('ParameterNotFound')),
    );
    if (answer?.Parameter?.Type !== 'SecureString') return answer?.Parameter;
    throw new ProviderError(
      'invalid',
      `${store} is a SecureString`,
      'create it as a String: it holds no secret',
    );
  };
  const all = async (): Promise<readonly ConfigVersion[]> => {
    const { sdk, client } = await source.clients.ssm();
    const found = await allPages<Parameter>(source.where('ssm:GetParameterHistory'), async (NextToken) => {
      const command = new sdk.GetParameterHistoryCommand({ Name, NextToken, MaxResults: 50 });
      const page = await source.call('ssm:GetParameterHistory', (abortSignal) =>
        client.send(command, { abortSignal }).catch(undefinedOn('ParameterNotFound')),
      );
      return { items: page?.Parameters ?? [], next: page?.NextToken };
    });
    return found.flatMap((one) => versionOf(one) ?? []).sort((a, b) => Number(b.id) - Number(a.id));
  };
  const newestAt = async (last: Parameter | undefined) => last && (versionOf(last) ?? (await all())[0]);
  return {
    newest: async () => newestAt(await head()),
    async *history() {
      yield* await all();
    },
    objection(text) {
      const bytes = Buffer.byteLength(text);
      if (bytes > maxBytes) return `it has ${bytes} bytes, and a parameter holds ${maxBytes}`;
      return /\{\{.*\}\}/.test(text) ? 'Parameter Store refuses a text with {{…}}' : undefined;
    },
    async put(text, after) {
      const last = await head();
      if ((await newestAt(last))?.id !== after) return undefined;
      const expected = (last?.Version ?? 0) + 1;
      const { sdk, client } = await source.clients.ssm();
      const command = new sdk.PutParameterCommand({
        Name,
        Value: marked(text, expected),
        Type: 'String',
        Tier: 'Intelligent-Tiering',
        Overwrite: true,
      });
      const { Version } = await send(source, 'ssm:PutParameter', client, command);
      const id = String(expected);
      // The SDK repeats a request whose answer was lost.
      const isStored =
        Version === expected || (await all()).some((one) => one.id === id && one.text === text);
      return isStored ? id : undefined;
    },
  };
};
