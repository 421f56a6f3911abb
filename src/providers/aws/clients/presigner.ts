/** Re-exports the SDK's presigner for S3. Loaded only by `import()`. */
export { getSignedUrl } from '@aws-sdk/s3-request-presigner';
