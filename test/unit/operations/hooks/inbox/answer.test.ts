/** What one call of the hook answers, for each phase and each trouble: nothing but a declared maintenance stops anything. */
import {
  chmodSync,
  chownSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir, uptime } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { phases } from '../../../../../src/operations/hooks/events/phases.ts';
import { vetoContent } from '../../../../../src/operations/hooks/events/veto.ts';
import { answerHook, type HookCall } from '../../../../../src/operations/hooks/inbox/answer.ts';

let top = '';
beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), 'hostkeel-answer-'));
});
afterEach(() => rmSync(top, { recursive: true, force: true }));

const inbox = () => join(top, 'inbox');
const veto = () => join(top, 'veto.json');

const call = (argv: readonly string[], over: Partial<HookCall> = {}): ReturnType<typeof answerHook> =>
  answerHook({
    argv,
    env: { ORC_COMMAND: '' },
    at: 10,
    pid: 7,
    random: 'ab',
    inbox: inbox(),
    veto: veto(),
    ...over,
  });

const declare = (): void => {
  const at = { wall: 0, mono: uptime() * 1000 };
  writeFileSync(veto(), vetoContent({ reason: 'new disks', by: 'ada' }, at) ?? '', { mode: 0o644 });
};

const stored = (): readonly unknown[] =>
  readdirSync(inbox()).map((name) => JSON.parse(readFileSync(join(inbox(), name), 'utf8')) as unknown);

const withoutTakeover = phases.filter(({ veto }) => veto !== 'takeover');

it.each([
  [['--phase', 'pre-graceful'], 'graceful-master-takeover'],
  [['--phase', 'pre', '--hold', '--no-veto'], 'force-master-takeover'],
])('the hook %j vetoes a %s with the command to use, and its event says so', (argv, ORC_COMMAND) => {
  const advice = expect.stringMatching(/run: agent switchover$/);
  expect(call(argv, { env: { ORC_COMMAND } })).toMatchObject({ code: 4, line: advice });
  expect(stored()).toMatchObject([{ veto: advice }]);
});

describe('a hook', () => {
  it.each(withoutTakeover.map((p) => p.name))('of phase %s exits 0 and stores its event', (phase) => {
    expect(call(['--phase', phase])).toMatchObject({
      code: 0,
      kept: 'stored',
      line: expect.stringContaining(`agent failover-hook: ${phase} stored as 10-7-ab.json`),
    });
    expect(stored()).toMatchObject([{ v: 1, phase, at: 10, pid: 7 }]);
  });

  it('stores its event below another root when one is named, whatever the environment says', () => {
    const over = { inbox: '/inbox', env: { ORC_COMMAND: '', HOSTKEEL_INBOX: join(top, 'elsewhere') } };
    expect(call(['--phase', 'post', '--root', top], over)).toMatchObject({ kept: 'stored' });
    expect(stored()).toHaveLength(1);
  });

  it.each(withoutTakeover.map((p) => p.name))('of phase %s exits 0 where it cannot store it', (phase) => {
    writeFileSync(inbox(), 'a file is in its place');
    expect(call(['--phase', phase])).toMatchObject({
      code: 0,
      kept: 'lost',
      line: expect.stringMatching(`${phase} NOT stored in ${inbox()}: EEXIST`),
    });
  });

  it('of an unknown phase is an event in a recovery, and a usage error by hand', () => {
    expect(call(['--phase', 'pst'])).toMatchObject({ code: 0, kept: 'stored' });
    expect(stored()).toMatchObject([{ phase: 'unknown', invalid: ['the phase "pst" is unknown'] }]);
    expect(call([])).toMatchObject({ code: 0, kept: 'stored' });
    expect(call([], { env: {} })).toMatchObject({
      code: 64,
      kept: 'none',
      line: expect.stringContaining(
        'unknown phase "", nothing stored; usage: agent failover-hook --phase detection|',
      ),
    });
  });

  it('takes its inbox from the arguments before the environment', () => {
    const env = { HOSTKEEL_INBOX: join(top, 'env'), ORC_COMMAND: '' };
    call(['--phase=pre', `--inbox=${join(top, 'deep/words')}`], { env });
    call(['--phase=pre'], { env });
    call(['--phase=pre', '--inbox'], { env: { HOSTKEEL_INBOX: '' } });
    expect(readdirSync(join(top, 'deep/words'))).toHaveLength(1);
    expect(readdirSync(join(top, 'env'))).toHaveLength(1);
    expect(readdirSync(inbox())).toHaveLength(1);
  });
});

describe('during a declared maintenance a hook', () => {
  it.each(withoutTakeover.map((p) => [p.name, p.veto === 'never' ? 0 : 4] as const))(
    'of phase %s exits %i, and its event says so',
    (phase, code) => {
      declare();
      const answer = call(['--phase', phase]);
      expect(answer).toMatchObject({ code, kept: 'stored' });
      expect(answer.line.endsWith('; stopped by a declared maintenance: ada: new disks')).toBe(code === 4);
      expect(stored()).toMatchObject([code === 4 ? { veto: 'ada: new disks' } : { phase }]);
    },
  );

  it('stops what it is to stop although its event is lost', () => {
    declare();
    writeFileSync(inbox(), '');
    expect(call(['--phase', 'pre'])).toMatchObject({ code: 4, kept: 'lost' });
  });

  it.each<readonly [string, () => void]>([
    ['is not there', () => rmSync(veto())],
    ["is not root's", () => chownSync(veto(), 65_534, 65_534)],
    ['others may write', () => chmodSync(veto(), 0o646)],
    ['a group may write', () => chmodSync(veto(), 0o664)],
    ['is too long', () => writeFileSync(veto(), `${' '.repeat(5_000)}${readFileSync(veto(), 'utf8')}`)],
    [
      'is a link',
      () => {
        writeFileSync(join(top, 'real'), readFileSync(veto()));
        rmSync(veto());
        symlinkSync(join(top, 'real'), veto());
      },
    ],
    [
      'is a directory',
      () => {
        rmSync(veto());
        mkdirSync(veto());
      },
    ],
  ])('ignores a veto file that %s', (_what, spoil) => {
    declare();
    spoil();
    expect(call(['--phase', 'pre'])).toMatchObject({ code: 0, kept: 'stored' });
  });
});
