/** What Node runs for a command of the agent. */
import { setV8Flags } from '../../src/host/native/v8-flags.ts';
import { mainChunk, openProgram } from './program.ts';

declare const HOSTKEEL_PROGRAM: string;

/** `agent up` mostly waits for its children. Without V8's compilers it needs a fifth less memory, and starts about as fast. */
const unoptimized = <T>(load: () => T): T => {
  setV8Flags('--opt --maglev --sparkplug');
  try {
    return load();
  } finally {
    setV8Flags('--no-opt --no-maglev --no-sparkplug');
  }
};

await openProgram(
  import.meta.dirname,
  HOSTKEEL_PROGRAM,
  process.argv[2] === 'up' ? unoptimized : undefined,
).chunk(mainChunk);
