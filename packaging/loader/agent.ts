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

const isUp = process.argv[2] === 'up';
const program = openProgram(import.meta.dirname, HOSTKEEL_PROGRAM, isUp ? unoptimized : undefined);
// Node would load its streams for stdout by itself, and compile them anew under the other flags.
if (isUp) program.require('node:net');
await program.chunk(mainChunk);
