/** The failover hook while everything around it breaks: its event is stored or told to the system, and nothing is stopped. */
import { copyFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { vetoLifeMs } from '../../src/operations/hooks/events/veto.ts';
import { type Hook, installedHook, recovery } from '../support/hook/hook.ts';

let hook: Hook;
beforeEach(async () => {
  hook = await installedHook();
}, 300_000);
afterEach(() => hook.remove());

const post = ['--phase', 'post-master'] as const;
const doubt = "the event may not be stored, the agent's own observation has to find it";

describe('on a full disk', () => {
  const fill = `mount -t tmpfs -o size=256k tmpfs "$HOSTKEEL_INBOX"
    for slot in 00 01; do head -c 65536 /dev/urandom > "$HOSTKEEL_INBOX/.reserve-$slot"; done
    fill() { head -c 1M /dev/zero >> "$HOSTKEEL_INBOX/ballast" 2>/dev/null; }`;

  it('events use the reserve files, and an event beyond them leaves no partial file', () => {
    const said = hook.withMounts(
      `${fill}; for phase in pre post-master post; do fill; "$1" failover-hook --phase $phase; echo "exit $?"; done
       ls -A "$HOSTKEEL_INBOX"; cat "$HOSTKEEL_INBOX"/*.json | wc -l`,
      recovery,
    );
    const stored = (phase: string) => expect.stringMatching(`^agent failover-hook: ${phase} stored as \\d`);
    const event = expect.stringMatching(/^\d+-\d+-[0-9a-f]{12}\.json$/);
    expect(said).toEqual([
      stored('pre'),
      'exit 0',
      stored('post-master'),
      'exit 0',
      'agent failover-hook: post NOT stored in INBOX: ENOSPC: no space left on device, write; logged to the system journal',
      'exit 0',
      event,
      event,
      'ballast',
      '2',
    ]);
    expect(hook.told()).toMatchObject({ argv: '-t hostkeel-hook -p err', lines: [expect.any(String)] });
  });

  it('an event finds room where only root still would: the reserve is written over, not given back', () => {
    const image = join(hook.directory, 'image');
    writeFileSync(image, '');
    truncateSync(image, 32 * 1024 ** 2);
    const said = hook.withMounts(
      `mkfs.ext4 -q -m 20 ${image} && mount -o loop ${image} "$HOSTKEEL_INBOX" || exit
       cd "$HOSTKEEL_INBOX"; chown 65534 .; head -c 65536 /dev/urandom > .reserve-00; chown 65534 .reserve-00
       as() { setpriv --reuid 65534 --clear-groups "$@"; }
       as head -c 64M /dev/zero > ballast 2>/dev/null; head -c 1M /dev/zero > roots; sync
       as bash -c 'echo x > more' 2>/dev/null || echo full
       as "$1" failover-hook --phase post-master; echo "exit $?"; cat *.json`,
      { ...recovery, HOSTKEEL_HOOK_TIMEOUT: '60' },
    );
    expect(said.slice(0, 3)).toEqual([
      'full',
      expect.stringMatching(/^agent failover-hook: post-master stored as/),
      'exit 0',
    ]);
    expect(JSON.parse(said[3] ?? '')).toMatchObject({ phase: 'post-master', invalid: [] });
  }, 60_000);
});

describe('on a disk that does not answer', () => {
  it('the hook exits at its timeout, and the event is stored when the disk is back', () => {
    const image = join(hook.directory, 'image');
    writeFileSync(image, '');
    truncateSync(image, 32 * 1024 ** 2);
    const said = hook.withMounts(
      `mkfs.ext4 -q ${image} && mount -o loop ${image} "$HOSTKEEL_INBOX" || exit
       trap 'fsfreeze -u "$HOSTKEEL_INBOX" 2>/dev/null' EXIT
       fsfreeze -f "$HOSTKEEL_INBOX"; began=\${EPOCHREALTIME/./}
       "$1" failover-hook --phase pre 2>&1 >/dev/null; echo "exit $?"; echo $(((\${EPOCHREALTIME/./} - began) / 1000))
       ls "$HOSTKEEL_INBOX"; fsfreeze -u "$HOSTKEEL_INBOX"
       for i in {1..100}; do cat "$HOSTKEEL_INBOX"/*.json 2>/dev/null && break; sleep 0.1; done`,
      { ...recovery, HOSTKEEL_HOOK_TIMEOUT: '2' },
    );
    const [why, exit, ms, found, event] = said;
    expect([why, exit, found]).toEqual([
      `agent failover-hook --phase pre: no answer within 2 s; ${doubt}; logged to the system journal`,
      'exit 0',
      'lost+found',
    ]);
    expect(Number(ms)).toBeGreaterThan(1_900);
    expect(Number(ms)).toBeLessThan(5_000);
    expect(JSON.parse(event ?? '')).toMatchObject({ phase: 'pre', invalid: [] });
    expect(hook.told().lines).toEqual([expect.stringContaining(' RECOVERY_UID=1700000000:abc ')]);
  }, 60_000);
});

describe("the system's journal", () => {
  const strange = {
    ...recovery,
    ORC_COMMAND: 'a\nb\u001b[31m',
    ORC_LOST_REPLICAS: 'x'.repeat(99_999),
    SECRET: 'hunter2',
  };

  it('gets one escaped and truncated line, with only Orchestrator’s values', async () => {
    writeFileSync(hook.inbox, '');
    await hook.run(post, strange);
    const { argv, lines } = hook.told();
    expect(argv).toBe('-t hostkeel-hook -p err');
    expect(lines).toHaveLength(1);
    expect(lines[0]).toContain(String.raw` COMMAND=$'a\nb\E[31m' `);
    expect(lines[0]).toMatch(/ LOST_REPLICAS=x{1024} /);
    expect(lines[0]).not.toMatch(/hunter2|PATH/);
  });

  it('is not reported to have an event that it did not get', async () => {
    writeFileSync(hook.inbox, '');
    hook.replaceJournal('exit 1');
    expect((await hook.run(post, recovery)).stdout).toMatch(/EEXIST[^;]*\n$/);
  });

  it('is not reported to have the event on a host without a journal', () => {
    const said = hook.withMounts(
      `mount -t tmpfs tmpfs /run; rmdir "$HOSTKEEL_INBOX"; touch "$HOSTKEEL_INBOX"
       PATH=\${PATH#*:}; "$1" failover-hook --phase post-master`,
      recovery,
    );
    expect(said).toEqual([expect.stringMatching(/NOT stored in INBOX: EEXIST[^;]*$/)]);
  });

  it('is not waited for', async () => {
    writeFileSync(hook.inbox, '');
    hook.replaceJournal('sleep 20');
    const { code, stdout, ms } = await hook.run(post, recovery);
    expect({ code, stdout }).toMatchObject({ code: 0, stdout: expect.stringMatching(/EEXIST[^;]*\n$/) });
    expect(ms).toBeLessThan(5_000);
  });
});

describe('while its own program is replaced', () => {
  it.each<readonly [string, string, () => void]>([
    ['its Node is missing', 'no Node', () => rmSync(join(hook.directory, 'node'))],
    ['it ended without an answer', 'no bundle', () => rmSync(join(hook.directory, 'hook.cjs'))],
    [
      'it ended without an answer',
      'half a bundle',
      () => truncateSync(join(hook.directory, 'hook.cjs'), 3_000),
    ],
    [
      'it ended without an answer',
      'an empty bundle',
      () => truncateSync(join(hook.directory, 'hook.cjs'), 0),
    ],
  ])('says that %s with %s, and stops nothing', async (why, _what, spoil) => {
    spoil();
    const { code, stderr } = await hook.run(['--phase', 'pre'], recovery);
    expect({ code, stderr }).toEqual({
      code: 0,
      stderr: `agent failover-hook --phase pre: ${why}; ${doubt}; logged to the system journal\n`,
    });
    expect(hook.told().lines).toHaveLength(1);
  });

  it('does not run what was written over the launcher meanwhile', async () => {
    const kept = join(hook.directory, 'kept');
    copyFileSync(hook.launcher, kept);
    // The same file, written over as `cp` does it: a shell would read on where it was.
    hook.replaceNode(`for i in {1..2000}; do echo 'exit 7'; done > ${hook.launcher}; echo '0 stored well'`);
    expect(await hook.run(post, recovery)).toMatchObject({ code: 0, stdout: 'well\n' });
  });
});

describe('during a declared maintenance', () => {
  const veto = (until: string): string =>
    `mount -t tmpfs tmpfs /run; mkdir /run/hostkeel; read -r up _ < /proc/uptime
     echo '{"v":1,"reason":"new disks","by":"ada","until":'$((\${up%.*} * 1000 + ${until}))'}' > /run/hostkeel/veto.json`;
  const called = (phase: string): string =>
    `"$1" failover-hook --phase ${phase}; echo "exit $?"; "$1" failover-hook --phase ${phase} >/dev/null; test $? -ne 4; echo "in the list $?"`;

  it.each([
    ['pre', '', vetoLifeMs / 2, 4, 1],
    ['post-master', '', vetoLifeMs / 2, 0, 0],
    ['pre', '', -1_000, 0, 0],
    ['pre', '', 2 * vetoLifeMs, 0, 0],
  ] as const)(
    'phase %s of command "%s" with %i ms left exits %i, its list %i',
    (phase, command, left, code, list) => {
      const said = hook.withMounts(`${veto(String(left))}; ${called(phase)}`, {
        ...recovery,
        ORC_COMMAND: command,
      });
      expect(said).toEqual([
        expect.stringMatching(
          code === 4 ? /stored as .*; stopped by a declared maintenance: ada: new disks$/ : /json$/,
        ),
        `exit ${code}`,
        `in the list ${list}`,
      ]);
      expect(hook.events().map((name) => hook.read(name))).toMatchObject(
        Array.from({ length: 2 }, () => (code === 4 ? { veto: 'ada: new disks' } : { phase })),
      );
    },
  );
});
