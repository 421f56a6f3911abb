/** The help of `agent failover-hook --phase PHASE`. The launcher and the hook's own bundle do the work. */

import { columns } from '../../lib/columns.ts';
import { OperatorError } from '../../model/errors.ts';
import { phases, policyTable } from '../../operations/hooks/events/phases.ts';
import { type Command, valued } from '../command.ts';

const policy = columns(policyTable(), 2);

export const command: Command = {
  usage: ['--phase PHASE [--inbox DIR]'],
  about: `Stores the event as a durable file in the inbox, prints one line and exits. The daemon processes the
file. Orchestrator waits for the hook, so it exits within HOSTKEEL_HOOK_TIMEOUT (seconds, default 5)
plus one second. An event that cannot be stored in that time is logged to the system journal
(identifier hostkeel-hook).

With exit 4, the hook vetoes every takeover, and a recovery during declared maintenance:
${policy.join('\n')}`,
  options: [
    valued('phase', 'PHASE', 'the Orchestrator hook that is being called', {
      choices: phases.map((p) => p.name),
    }),
    valued('inbox', 'DIR', 'the directory for events; default HOSTKEEL_INBOX, else /var/lib/hostkeel/inbox'),
  ],
  run: async () => {
    throw new OperatorError(
      'usage',
      'failover-hook must be the first argument, so that the launcher runs it: nothing is stored',
      'call it as: agent failover-hook --phase PHASE',
    );
  },
};
