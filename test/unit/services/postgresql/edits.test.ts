/** Options and people's edits in the same files. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  editsIn,
  mergeRules,
  mergeSettings,
  parseWritten,
} from '../../../../src/services/postgresql/edits.ts';
import { verdicts } from '../../../../src/services/postgresql/verdicts.ts';
import { inputOf, running, Sample } from './sample.ts';

const edited = (options: object = {}): Sample => {
  const sample = running(options);
  const { settings = '', hba } = sample.texts;
  sample.texts.settings = `${settings.replace(/^shared_buffers.*/m, 'Shared_Buffers=1GB # mine')}lock_timeout = 7s\n`;
  sample.texts.hba = `host all eve all reject\n${hba}`;
  sample.texts.auto = "work_mem = '9MB'\nrestore_command = 'fetch'\n";
  return sample;
};

const drift = (sample: Sample, options: object) =>
  verdicts(inputOf(options), sample.facts, sample.observed).find(({ check }) => check === 'drift');

describe('a changed option', () => {
  it.for([
    [{ settings: { work_mem: '8MB' } }, ['settings', 'reload']],
    [{ settings: { max_connections: 7 } }, ['settings', 'restart', 'reload']],
    [{ port: 5433 }, ['restart']],
    [{ drift: 'correct' }, []],
  ] as const)('%j takes %j', ([options, done]) => {
    expect(running().cycle(options)).toEqual(done);
  });

  it('replaces an edit and an ALTER SYSTEM of its own setting, and no other', () => {
    const sample = edited();
    sample.cycle({
      settings: { LOCK_TIMEOUT: "it's\\", work_mem: '5MB' },
      listen: ['*'],
      allow: ['10.0.0.0/8'],
    });
    expect(sample.texts.settings?.match(/^lock_timeout.*/gm)).toEqual(["lock_timeout = 'it''s\\\\'"]);
    expect(sample.texts.settings).toContain('Shared_Buffers=1GB # mine');
    expect(sample.texts.auto).toBe("restore_command = 'fetch'\n");
    expect(sample.texts.hba).toMatch(
      /^host all eve all reject\n.*host all all 10.0.0.0\/8 scram-sha-256\n$/s,
    );
    sample.cycle();
    expect(`${sample.texts.settings}${sample.texts.hba}`).not.toMatch(/lock_timeout|10\.0\.0\.0|\*/);
  });

  it('is checked at once when it corrects one that was refused', () => {
    const sample = running();
    const steps = (name: string) =>
      (sample.stages({ settings: { [name]: 1 } })[1]?.wants ?? []).flatMap((want) =>
        want.kind === 'do' ? [want.step] : [],
      );
    const [first] = steps('wrok_mem');
    const notes = first?.kind === 'state.note' ? first.notes : {};
    Object.assign(sample.facts.state.notes, notes);
    expect(steps('wrok_mem').filter(({ evenPaused }) => evenPaused)).toEqual([]);
    expect(steps('work_mem').map(({ evenPaused }) => evenPaused)).toEqual([true, true, true, true]);
  });

  it('stays out of the files until PostgreSQL has accepted it', () => {
    const [own, side] = running().stages({ settings: { wrok_mem: 1 } });
    expect(JSON.stringify(own)).not.toContain('wrok_mem');
    expect(own?.wants.at(-1)).toMatchObject({ kind: 'unit', running: true });
    expect(side).toMatchObject({ name: 'db/options', required: true });
  });
});

it('goes back, once, only to settings that have served', () => {
  const unitIn = (sample: Sample) => sample.stages()[0]?.wants.find(({ kind }) => kind === 'unit');
  expect(unitIn(new Sample())).toMatchObject({ noWayBack: true });
  expect(unitIn(running())).toMatchObject({ inUse: true });
});

it('derives sizes from the memory, but not over an edit', () => {
  const sample = edited();
  expect(sample.texts.settings).toContain("effective_cache_size = '8192MB'");
  sample.cycle({ memory: '1GiB' });
  expect(sample.texts.settings).toContain("effective_cache_size = '512MB'");
  expect(sample.texts.settings?.match(/^shared_buffers.*/gim)).toEqual(['Shared_Buffers=1GB # mine']);
});

describe('drift', () => {
  it.for(['ignore', 'report'])('%s leaves edits alone', (mode) => {
    const sample = edited();
    const before = { ...sample.texts };
    expect(sample.cycle({ drift: mode })).toEqual([]);
    expect(sample.texts).toEqual(before);
    expect(drift(sample, { drift: mode })?.found).toBe(
      mode === 'ignore'
        ? undefined
        : 'edited: postgresql.conf (shared_buffers, lock_timeout); ALTER SYSTEM (work_mem); pg_hba.conf',
    );
  });

  it('correct undoes them once, and restarts only for a setting that needs it', () => {
    const options = { drift: 'correct' };
    const sample = edited();
    expect(sample.cycle(options)).toEqual(['restart', 'reload']);
    const { settings, hba } = running().texts;
    expect(sample.texts).toMatchObject({ settings, hba, auto: "restore_command = 'fetch'\n" });
    expect(drift(sample, options)?.outcome).toBe('pass');
    sample.texts.auto = "work_mem = '9MB'\n";
    expect(sample.cycle(options)).toEqual(['reload']);
  });
});

it("keeps every line that is not the agent's, in any text", async () => {
  const line = fc.oneof(fc.string(), fc.constantFrom('a = 1', ' A 5', 'ab = 1', '#a = 1', 'constructor = 1'));
  const isOurs = (text: string): boolean => /^\s*a(?![\w.$])/i.test(text);
  await fc.assert(
    fc.property(fc.array(line), (lines) => {
      const text = lines.map((one) => `${one}\n`).join('');
      const before = { a: 'a = 1' };
      const now = { a: 'a = 2' };
      const merged = mergeSettings(text, before, now, ['a']);
      expect(merged.split('\n')).toEqual([...lines.filter((one) => !isOurs(one)), 'a = 2', '']);
      expect(mergeSettings(merged, before, now, ['a'])).toBe(merged);
      expect(editsIn({ settings: merged }, { settings: now, hba: [], ident: [] }).settings).not.toContain(
        'a',
      );
      expect(mergeRules(text, ['old rule'], ['new rule'])).toBe(`${text}new rule\n`);
    }),
  );
  await fc.assert(fc.property(fc.json(), (text) => parseWritten(text) === undefined));
});
