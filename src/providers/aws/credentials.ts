/** Where an AWS client gets its credentials, unless it is given some. */
import type { DefaultProviderInit, defaultProvider } from './clients/credentials.ts';

type Provider = ReturnType<typeof defaultProvider>;

/**
 * The SDK's default chain, made anew for each refresh. A chain to which the metadata service has once refused a token (403, 404 or 405)
 * never asks for one again, so the agent would lose AWS when its key expires. The SDK's own cache keeps the key between refreshes.
 */
export const credentialDefaultProvider = (init: DefaultProviderInit) => {
  const cache = import('./clients/credentials.ts').then((sdk) =>
    sdk.createCredentialRefreshProvider((options) => sdk.defaultProvider(init)(options), init),
  );
  return async (...options: Parameters<Provider>) => (await cache)(...options);
};
