/** The way to AWS through a proxy. The SDK reads no proxy variables; the instance metadata is never asked this way. */
import { ProviderError } from '../../model/errors.ts';

type Environment = { readonly [name: string]: string | undefined };

/** As Node reads them: the lower case wins. */
const variableFor = (scheme: string, env: Environment): string | undefined =>
  [`${scheme}_proxy`, `${scheme.toUpperCase()}_PROXY`].find((name) => env[name]);

/** The variable by which an endpoint may be reached, for messages: its value may hold a password. */
export const proxyVariableOf = (endpoint: string, env: Environment): string | undefined =>
  variableFor(endpoint.startsWith('http:') ? 'http' : 'https', env);

const addressIn = (name: string, env: Environment): string => {
  const value = env[name] ?? '';
  // As curl takes it.
  const address = value.includes('://') ? value : `http://${value}`;
  if (/^https?:$/.test(URL.parse(address)?.protocol ?? '')) return address;
  throw new ProviderError(
    'invalid',
    `${name} is no address of an HTTP proxy`,
    "write it as http://HOST:PORT in the agent's environment",
  );
};

/** For the SDK's request handler; empty without a proxy. Whole agents: given options, it leaves them out for large uploads. */
export const agentsFor = (env: Environment) => {
  const names = ['http', 'https'].flatMap((scheme) => variableFor(scheme, env) ?? []);
  if (names.length === 0) return {};
  const proxyEnv = {
    ...Object.fromEntries(names.map((name) => [name, addressIn(name, env)])),
    NO_PROXY: env['no_proxy'] || env['NO_PROXY'] || '',
  };
  const options = { keepAlive: true, proxyEnv };
  return {
    httpAgent: new (process.getBuiltinModule('node:http').Agent)(options),
    httpsAgent: new (process.getBuiltinModule('node:https').Agent)(options),
  };
};
