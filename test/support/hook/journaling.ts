/** The daemon's part of the journal alone, without rest, until it is killed: `node journaling.ts INBOX JOURNAL`. */
import { takeEvents } from '../../../src/operations/hooks/inbox/intake.ts';

const [inbox = '', journal = ''] = process.argv.slice(2);

for (let turn = 0; ; turn += 1) {
  await takeEvents({ inbox, journal }, Date.now());
  if (turn === 0) process.stdout.write('up\n');
  await new Promise((resolve) => setTimeout(resolve, 2));
}
