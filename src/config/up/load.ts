/** Loads the configuration of `agent up`: a file of the agent or of the predecessor, with `--set` on top. */
import { resolve } from 'node:path';
import * as z from 'zod';
import type { Foreground } from '../../model/config.ts';
import { OperatorError } from '../../model/errors.ts';
import type { JsonObject } from '../../model/json.ts';
import { type ConfigDocument, parseConfigDocument } from '../document.ts';
import { type LoadedConfig, loadDocuments } from '../load.ts';
import { isObject, mergeDocuments, placeOf } from '../merge.ts';
import { showPath, valueAt } from '../path.ts';
import { ConfigProblems, type Problem } from '../problem.ts';
import type { ProfileSchema } from '../profiles.ts';
import { type ConfigSource, diskSource, readOne, readSources, type SourceFile } from '../source.ts';
import type { Predecessor } from './predecessor.ts';
import { settingDocument } from './settings.ts';

export interface UpWish {
  readonly file: string;
  readonly foreground: Foreground;
  /** Each is KEY=VALUE. */
  readonly settings: readonly string[];
  /** Replaces `mqtt_broker` of the predecessor's file. */
  readonly broker?: string | undefined;
}

export interface UpConfig<P> {
  readonly loaded: LoadedConfig;
  readonly profiles: readonly P[];
  readonly warnings: readonly Problem[];
  /** A service's name as the file has it. */
  readonly label: (service: string) => string;
  /** Only the predecessor's file has one. */
  readonly broker: Predecessor['broker'] | undefined;
}

const profilesIn = (raw: JsonObject): readonly (readonly [service: string, profile: unknown])[] =>
  Object.entries(isObject(raw['services']) ? raw['services'] : {}).map(([name, one]) => [
    name,
    valueAt(one, ['profile']),
  ]);

const refuseClusters = (
  file: string,
  documents: readonly ConfigDocument[],
  all: readonly ProfileSchema[],
) => {
  const { raw, places } = mergeDocuments(documents);
  const problems = profilesIn(raw).flatMap(([service, profile]): readonly Problem[] => {
    if (!all.some(({ name, alone }) => name === profile && alone !== true)) return [];
    const path = ['services', service, 'profile'];
    const at = placeOf(places, path, 'value');
    const message = `profile ${profile} needs a cluster of hosts with systemd, which agent up does not have`;
    return [{ ...(at && { at }), subject: showPath(path), message }];
  });
  if (problems.length === 0) return;
  const able = all.filter(({ alone }) => alone === true).map(({ name }) => name);
  const remedy = `run these services with agent run; agent up runs the profiles ${able.join(', ')}`;
  throw new ConfigProblems(file, problems, remedy);
};

/** Keeps only the name of a cluster, so that a host's file runs as it is. A relative file of secrets is beside the file. */
const forOneHost = (documents: readonly ConfigDocument[], directory: string): readonly ConfigDocument[] => {
  const isFile = valueAt(mergeDocuments(documents).raw, ['secrets', 'provider']) === 'file';
  return documents.map((document) => {
    if (!isObject(document.value)) return document;
    const { cluster, roles: _, ...rest } = document.value;
    const name = isObject(cluster) ? cluster['name'] : undefined;
    const value: JsonObject = name === undefined ? rest : { ...rest, cluster: { name } };
    const { secrets } = value;
    const path = valueAt(secrets, ['credentials']);
    if (!isFile || !isObject(secrets) || typeof path !== 'string' || path === '')
      return { ...document, value };
    return {
      ...document,
      value: { ...value, secrets: { ...secrets, credentials: resolve(directory, path) } },
    };
  });
};

const predecessorOf = async (main: SourceFile, wish: UpWish): Promise<Predecessor | undefined> => {
  const reader = main.text.trimStart().startsWith('{') ? await import('./predecessor.ts') : undefined;
  const value = reader?.predecessorValue(main);
  const broker = wish.broker === undefined ? [] : [`mqtt_broker=${JSON.stringify(wish.broker)}`];
  if (value !== undefined)
    return reader?.readPredecessor(main, value, [...wish.settings, ...broker].map(settingDocument));
  if (wish.broker === undefined) return undefined;
  throw new OperatorError(
    'usage',
    `--mqtt-broker is for a JSON file with "processes", and ${main.path} is not one`,
    'name the address under wait_for of the services that need it',
  );
};

/** `profilesFor` gives at least the named profiles, and all of them if one is unknown or needs a cluster. */
export const loadUp = async <P extends ProfileSchema>(
  wish: UpWish,
  profilesFor: (names: readonly unknown[]) => Promise<readonly P[]>,
  source: ConfigSource = diskSource,
): Promise<UpConfig<P>> => {
  // Each schema is used a few times, so compiling it would cost more than it saves.
  z.config({ jitless: true });
  const { file, foreground } = wish;
  const main = await readOne(source, file);
  const old = await predecessorOf(main, wish);
  const files = old === undefined ? await readSources(file, source) : [main];
  const documents =
    old === undefined
      ? [...files.map(parseConfigDocument), ...wish.settings.map(settingDocument)]
      : [old.document];
  const named = profilesIn(mergeDocuments(documents).raw).map(([, profile]) => profile);
  if (named.length === 0) {
    const problems = documents.flatMap((document) => document.problems);
    const none = { subject: '', message: 'it has no services, so there is nothing to run' };
    throw new ConfigProblems(file, problems.length > 0 ? problems : [none], 'agent help up has an example');
  }
  const profiles = await profilesFor(named);
  refuseClusters(file, documents, profiles);
  const loaded = await loadDocuments(
    file,
    files,
    forOneHost(documents, foreground.directory),
    profiles,
    foreground,
    source,
  );
  return {
    loaded,
    profiles,
    warnings: [...(old?.warnings ?? []), ...loaded.warnings],
    label: (service) => old?.labels.get(service) ?? service,
    broker: old?.broker,
  };
};
