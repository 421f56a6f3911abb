/** Publishes a notification to an SNS topic, in the topic's own region. */

import type { CallContext } from '../../model/call.ts';
import type { Notification } from '../../model/notification.ts';
import type { Aws } from '../aws/client.ts';
import { send } from '../aws/send.ts';

/** SNS refuses a subject with a control character, or with 100 characters. */
const subjectOf = (text: string): string => {
  const plain = text.replaceAll(/[^ -~]/gu, '?');
  return plain.length < 100 ? plain : `${plain.slice(0, 96)}...`;
};

export const publish = async (
  aws: Aws,
  topic: string,
  notification: Notification,
  ctx: CallContext,
): Promise<void> => {
  const { text, ...fields } = notification;
  const { id, status, kind, severity, cluster } = fields;
  const source = aws.source(topic.split(':')[3], () => ctx);
  const { sdk, client } = await source.clients.sns();
  const attributes = Object.entries({ cluster, kind, severity, status });
  const command = new sdk.PublishCommand({
    TopicArn: topic,
    Subject: subjectOf(text),
    // With a text for each protocol (MessageStructure), SNS would drop the attributes. So email gets this too, with the text first.
    Message: JSON.stringify({ text, ...fields }),
    MessageAttributes: Object.fromEntries(
      attributes.map(([name, StringValue]) => [name, { DataType: 'String', StringValue }]),
    ),
    // By the id alone, SNS would drop the end of a short alert as a repetition.
    ...(topic.endsWith('.fifo') && { MessageGroupId: cluster, MessageDeduplicationId: `${id}-${status}` }),
  });
  await send(source, 'sns:Publish', client, command);
};
