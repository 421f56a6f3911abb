/** `hold_recovery` of the launcher, run by bash with a clock that advances a second at each reading. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';

const launcher = readFileSync(join(import.meta.dirname, '../../../../packaging/launcher.sh'), 'utf8');
const room = mkdtempSync(join(tmpdir(), 'hostkeel-hold-'));
afterAll(() => rmSync(room, { recursive: true, force: true }));

const stillHeld = 99;

/** `files`: what the agent writes, by second. A hook that holds for 24 s is ended. */
const hook = (kind: 'failover' | 'takeover', files: { readonly [second: number]: string }) => {
  const writes = Object.entries(files).map(
    ([at, lines]) => `${at}) echo '${lines}' >"$HOSTKEEL_HOLD_FILE" ;;`,
  );
  const script = `${launcher.slice(0, launcher.lastIndexOf('main "$@"'))}
    second=-1
    boot_ms() {
      now=$((++second * 1000))
      case $second in ${writes.join(' ')} 24) exit ${stillHeld} ;; esac
    }
    trap 'echo "$second" >&2' EXIT
    hold_recovery`;
  const env = {
    HOSTKEEL_HOLD_FILE: join(mkdtempSync(join(room, 'run-')), 'hold'),
    ORC_RECOVERY_UID: 'r1',
    ORC_FAILED_HOST: '10.0.0.1',
    ORC_COMMAND: kind === 'takeover' ? 'graceful-master-takeover' : '',
  };
  const { status, stderr } = spawnSync('/bin/bash', ['-c', script], {
    env,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  return { status, seconds: Number(stderr) };
};

describe('the hook before a failover', () => {
  it.each([
    ['failover', 'go', 0, 1],
    ['failover', 'brief', 0, 10],
    ['failover', 'hold', stillHeld, 24],
    ['failover', 'alive', 4, 10],
    ['failover', 'abort', 4, 1],
  ] as const)('in a %s answers the word %s with exit code %i after %i s', (kind, word, status, seconds) => {
    expect(hook(kind, { 0: `r1 ${word}` })).toMatchObject({ status, seconds });
  });

  it('holds nothing back without a file, or for a server that the file does not name', () => {
    expect(hook('failover', {})).toMatchObject({ status: 0, seconds: 1 });
    expect(hook('failover', { 0: '10.0.0.2 hold' })).toMatchObject({ status: 0, seconds: 1 });
  });

  it("holds a recovery by the primary's address until a line names it", () => {
    const files = { 0: '10.0.0.1 hold', 3: 'r1 go\n10.0.0.1 hold' };
    expect(hook('failover', files)).toMatchObject({ status: 0, seconds: 4 });
  });

  it('aborts a recovery that it held once another primary is writable', () => {
    expect(hook('failover', { 0: '10.0.0.1 hold', 3: '10.0.0.2 hold' })).toMatchObject({
      status: 4,
      seconds: 4,
    });
  });

  it.each(['go', 'hold'])('ends a takeover at once, also at the word %s', (word) => {
    expect(hook('takeover', { 0: `r1 ${word}` })).toMatchObject({ status: 4, seconds: -1 });
  });
});
