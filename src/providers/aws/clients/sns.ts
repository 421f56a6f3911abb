/** Re-exports only the parts of this SDK client that are used, to keep the bundle small. Loaded only by `import()`. */
export { PublishCommand, SNSClient } from '@aws-sdk/client-sns';
