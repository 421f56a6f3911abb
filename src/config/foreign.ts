/** Recognizes the files of other tools, so that each gets one message in place of a list of unknown keys. Pure. */
import { docPage } from '../model/remedies.ts';
import type { ConfigDocument } from './document.ts';
import { isObject, mergeDocuments } from './merge.ts';
import { ConfigProblems } from './problem.ts';
import { sections } from './schema.ts';
import { isProcfile } from './source.ts';

const rewrite = (): string =>
  `describe each program as "services: { NAME: { profile: service, options: { command: … } } }"; ${docPage('services/procfile')} translates the keys`;

const recognized = (
  path: string,
  documents: readonly ConfigDocument[],
): readonly [message: string, remedy: string] | undefined => {
  const { raw } = mergeDocuments(documents);
  const services = Object.values(isObject(raw['services']) ? raw['services'] : {}).filter(isObject);
  if (services.some((one) => 'profile' in one)) return undefined;
  if (services.some((one) => 'image' in one || 'build' in one))
    return ['this is a file of Docker Compose, and the agent runs no containers', rewrite()];
  if (
    Object.keys(raw).some((key) => key === 'services' || (Object.hasOwn(sections, key) && isObject(raw[key])))
  )
    return undefined;
  const useUp = 'run it with agent up -c FILE, or check it with agent up --validate -c FILE';
  if (isProcfile(path)) return ['this is a Procfile, which only agent up reads', useUp];
  if (isObject(raw['processes']))
    return path.endsWith('.json')
      ? ['this is a JSON file with "processes", which only agent up reads', useUp]
      : ['this is a file of process-compose, which the agent does not read', rewrite()];
  return typeof raw['web'] === 'string' || typeof raw['worker'] === 'string'
    ? ['this looks like a Procfile', 'name it Procfile or Procfile.NAME, and run it with agent up -c FILE']
    : undefined;
};

/** Throws ConfigProblems for a file of another tool. */
export const refuseForeign = (path: string, documents: readonly ConfigDocument[]): void => {
  const [message, remedy] = recognized(path, documents) ?? [];
  if (message !== undefined) throw new ConfigProblems(path, [{ subject: '', message }], remedy);
};
