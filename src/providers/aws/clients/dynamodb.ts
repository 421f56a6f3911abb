/** Re-exports only the parts of this SDK client that are used, to keep the bundle small. Loaded only by `import()`. */
export { DynamoDBClient, GetItemCommand, PutItemCommand, QueryCommand } from '@aws-sdk/client-dynamodb';
