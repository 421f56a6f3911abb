/** The wording of notifications, and of `agent notify`. Pure. */
import type { Channel, Notification } from '../../model/notification.ts';
import type { Message } from './log.ts';

export type Origin = Pick<Notification, 'cluster' | 'sender'>;

const schema = 'hostkeel/notification/1';
const iso = (wall: number): string => new Date(wall).toISOString();

export const notificationOf = ({ alert, status }: Message, origin: Origin): Notification => {
  const { id, kind, severity, service, instance, summary, remedy, startedAt, endedAt, left } = alert;
  const about = { id, status, kind, severity, ...origin, service, instance, summary, remedy };
  const common = { schema, ...about, startedAt: iso(startedAt) } as const;
  if (status === 'firing' || endedAt === undefined)
    return { ...common, text: `[${severity}] ${origin.cluster}: ${summary} Run: ${remedy}` };
  const why = left ? ' The host that reported it has left the cluster.' : '';
  return { ...common, endedAt: iso(endedAt), text: `[resolved] ${origin.cluster}: ${summary}${why}` };
};

export const testNotification = (origin: Origin, wall: number): Notification => {
  const summary = `Notifications from ${origin.sender} arrive here.`;
  return {
    schema,
    id: `${origin.cluster}-test-${wall}`,
    status: 'test',
    kind: 'test',
    severity: 'info',
    ...origin,
    summary,
    startedAt: iso(wall),
    text: `[test] ${origin.cluster}: ${summary}`,
  };
};

export interface ChannelReport {
  readonly channel: Channel;
  /** How many messages it has yet to get. */
  readonly pending: number;
  readonly failure?: { readonly because: string; readonly remedy: string } | undefined;
}

export interface NotifyReport {
  readonly schema: 'hostkeel/notify/1';
  readonly channels: readonly ChannelReport[];
  /** The newest message of each alert in the log, oldest first. */
  readonly alerts: readonly Notification[];
}

const channelLine = ({ channel, failure }: ChannelReport, state: string): string =>
  `${channel}: ${state}${failure ? `: ${failure.because}\n  remedy: ${failure.remedy}` : ''}`;

export const testText = ({ channels }: NotifyReport): string =>
  channels
    .map((one) => channelLine(one, one.failure ? 'failed' : 'the test message was accepted'))
    .join('\n');

export const listText = ({ channels, alerts }: NotifyReport): string =>
  [
    ...alerts.map(({ startedAt, text }) => `${startedAt.slice(0, 19)}Z ${text}`),
    ...(alerts.length === 0 ? ['No alert has fired.'] : []),
    ...channels.map((one) => channelLine(one, `${one.pending} to send`)),
  ].join('\n');
