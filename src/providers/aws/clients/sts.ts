/** Re-exports only the parts of this SDK client that are used, to keep the bundle small. Loaded only by `import()`. */
export { AssumeRoleCommand, GetCallerIdentityCommand, STSClient } from '@aws-sdk/client-sts';
