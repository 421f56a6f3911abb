/** Names a switchover that has yet to stop the clients. It goes on without its command, so nothing else may show it. Pure. */
import type { Host } from './input.ts';

/** For the cluster's sentence. */
export const pendingSwitchoverText = (hosts: readonly Host[]): string => {
  const inquiry = hosts.map(({ status }) => status?.inquiry).find((one) => one?.checkpoints || one?.imminent);
  if (inquiry === undefined) return '';
  return ` A switchover to ${inquiry.to} ${inquiry.checkpoints ? 'begins after a checkpoint' : 'is about to begin'}.`;
};
