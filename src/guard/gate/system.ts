/** Builds the gate of one process on this host's kernel. */
import type { Clock } from '../../host/clock/port.ts';
import { libnftables } from '../../host/nftables/libnftables.ts';
import type { Processes } from '../../host/processes/port.ts';
import { ssSockets } from '../../host/sockets/ss.ts';
import { KeptGate } from './kept-gate.ts';
import { nftablesGate } from './nftables.ts';

export const systemGate = (
  writer: Parameters<typeof nftablesGate>[1],
  { clock, processes }: { readonly clock: Clock; readonly processes: Processes },
): KeptGate =>
  new KeptGate({ clock, gate: nftablesGate(libnftables(), writer), sockets: ssSockets(processes) });
