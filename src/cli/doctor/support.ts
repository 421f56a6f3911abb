/** Whether hostkeel's tests have run on this host's servers, system and processor. At most a warning. */
import type { Files } from '../../host/files/port.ts';
import type { Machine } from '../../host/machine/port.ts';
import type { Processes } from '../../host/processes/port.ts';
import { installedServers } from '../../image/tags.ts';
import { messageOf } from '../../lib/message.ts';
import { seriesOf } from '../../model/image-tags.ts';
import { docPage } from '../../model/remedies.ts';
import { untestedOf } from '../../model/supported.ts';
import type { Probe } from './doctor.ts';

interface Ports {
  readonly files: Files;
  readonly processes: Processes;
  readonly machine: Machine;
}

export const supportProbe = (ports: Ports): Probe => ({
  subject: 'support',
  needs: [],
  ask: async (signal) => {
    const remedy = `rehearse a failover and a restore before you rely on it, or choose from ${docPage('supported')}`;
    try {
      const servers = (await installedServers(ports, { signal, deadlineMs: 10_000 })).map(seriesOf);
      const { distribution } = await ports.machine.facts(undefined);
      const untested = untestedOf({ servers, distribution, processor: process.arch });
      return untested.length === 0
        ? { outcome: 'ok', found: `hostkeel is tested with ${[...servers, 'this system'].join(' and ')}` }
        : { outcome: 'warn', found: `hostkeel is untested with ${untested.join(' and ')}`, remedy };
    } catch (error) {
      return { outcome: 'warn', found: `the servers' versions are not known: ${messageOf(error)}`, remedy };
    }
  },
});
