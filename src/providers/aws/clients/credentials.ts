/** Re-exports only the parts of the SDK's credential providers that are used. Loaded only by `import()`. */
export { createCredentialRefreshProvider } from '@aws-sdk/core/client';
export { type DefaultProviderInit, defaultProvider } from '@aws-sdk/credential-provider-node';
