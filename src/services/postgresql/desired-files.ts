/** The settings files of a PostgreSQL service: changed options applied, and people's edits kept or undone. Pure. */

import { sha256 } from '../../lib/sha256.ts';
import type { Facts } from '../../model/facts.ts';
import type { FileState } from '../../model/files.ts';
import type { StepOf } from '../../model/step.ts';
import type { UnitState } from '../../model/units.ts';
import type { DoWant, FileWant, Want } from '../../model/want.ts';
import { note } from '../common/desired-steps.ts';
import { doStep, evenPaused, privateFile } from '../common/wants.ts';
import { withFormerUsers } from './declared/rules.ts';
import { preloadWants } from './desired-preloads.ts';
import {
  active,
  changedSettings,
  describeEdits,
  editsIn,
  type FileKey,
  fileNames,
  mergeRules,
  mergeSettings,
  parseWritten,
  type Texts,
  type Written,
  wholeFile,
  withoutSettings,
} from './edits.ts';
import { acceptedNote } from './notes.ts';
import { type Disk, textsOf } from './observed.ts';
import { type Input, tlsSettings } from './options.ts';
import { type Binaries, placesOf } from './places.ts';
import { asked, type Lines, needsRestart, utilityTracking } from './settings.ts';
import { serverCommand } from './steps.ts';

export const hashOf = (value: unknown): string => sha256(JSON.stringify(value)).slice(0, 16);

const nothing: Written = { settings: {}, hba: [], ident: [], corrections: 0, restarts: 0 };

const wholeTexts = ({ settings, hba, ident }: Lines): Texts => ({
  settings: wholeFile(Object.values(settings)),
  hba: wholeFile(hba),
  ident: wholeFile(ident),
});

const merged = (input: Input, texts: Texts, before: Lines, now: Lines): Texts => {
  const whole = wholeTexts(now);
  const forced = changedSettings(before.settings, now.settings).filter(
    (name) =>
      Object.hasOwn(asked(input), name) ||
      (input.options.tls !== undefined && tlsSettings.includes(name) && name in now.settings),
  );
  const { settings, hba, ident, auto } = texts;
  return {
    settings:
      settings === undefined
        ? whole.settings
        : mergeSettings(settings, before.settings, now.settings, forced),
    hba: hba === undefined ? whole.hba : mergeRules(hba, before.hba, now.hba),
    ident: ident === undefined ? whole.ident : mergeRules(ident, before.ident, now.ident),
    auto: auto && withoutSettings(auto, forced),
  };
};

/** A link, or a file that is not UTF-8, is a person's doing. */
const isUneditable = ({ type, text }: FileState): boolean => type !== 'absent' && text === undefined;

/** The texts that the files should have, and the record of them. */
const settled = (input: Input, disk: Disk, lines: Lines, unit: UnitState | undefined): [Texts, Written] => {
  const texts = textsOf(disk);
  const before = parseWritten(texts.record) ?? nothing;
  const left = texts.hba === undefined ? before.hba : active(texts.hba);
  const undeleted = before.hba.filter((rule) => left.includes(rule));
  const now = { ...lines, hba: withFormerUsers(input.options, lines.hba, undeleted) };
  const kept = merged(input, texts, before, now);
  const edits = editsIn(kept, now);
  const { corrections, restarts } = before;
  // Rules that cannot be written stay due.
  const written = isUneditable(disk.files.hba) ? { ...now, hba: before.hba } : now;
  const isRestored = texts.hba !== undefined && mergeRules(texts.hba, before.hba, before.hba) !== texts.hba;
  if (input.options.drift !== 'correct' || describeEdits(edits) === '')
    return [kept, { ...written, corrections: corrections + (isRestored ? 1 : 0), restarts }];
  // The files do not tell whether the server has started with such an edit, so that is assumed.
  const isCold = unit?.active === 'active' && [...edits.settings, ...edits.auto].some(needsRestart);
  return [
    { ...wholeTexts(now), auto: kept.auto && withoutSettings(kept.auto, edits.auto) },
    { ...written, corrections: corrections + 1, restarts: restarts + (isCold ? 1 : 0) },
  ];
};

const settingsFiles = (input: Input, texts: Texts, disk?: Disk): readonly FileWant[] =>
  (Object.keys(fileNames) as FileKey[]).flatMap((key) => {
    const { data, own } = placesOf(input);
    const text = texts[key];
    const found = disk?.files[key];
    // The server writes postgresql.auto.conf too, so the agent touches it only to take a line out.
    if (text === undefined || (key === 'auto' && text === found?.text)) return [];
    if (found !== undefined && isUneditable(found)) return [];
    const { mode = 0o600, owner = own.owner, group = own.group } = found ?? {};
    const path = `${data}/${fileNames[key]}`;
    return [{ kind: 'file', path, mode, owner, group, content: [text], because: "the server's settings" }];
  });

/** `reads` has the same paths as `files`, but as content only what takes a restart to change. */
export const filesOf = (
  input: Input,
  disk: Disk,
  now: Lines,
  unit: UnitState | undefined,
): { readonly files: readonly FileWant[]; readonly reads: readonly FileWant[] } => {
  const [texts, written] = settled(input, disk, now, unit);
  const files = settingsFiles(input, { ...texts, record: `${JSON.stringify(written, null, 2)}\n` }, disk);
  const isPreset = (name: string): boolean => name === utilityTracking && !Object.hasOwn(asked(input), name);
  const cold = Object.entries(now.settings).filter(([name]) => needsRestart(name) && !isPreset(name));
  const content = [hashOf([cold.map(([, line]) => line).sort(), written.restarts])];
  const reads = settingsFiles(input, { ...wholeTexts(now), record: '' }).map((file) => ({
    ...file,
    content,
  }));
  return { files, reads };
};

/** The settings of the options, without people's edits. */
export const candidateFile = (input: Input, { settings }: Lines): FileWant => {
  const { settings: folder, data, own } = placesOf(input);
  const heading = `# A copy for checking. The server reads ${data}/${fileNames.settings}.\n`;
  const content = [heading, Object.values(settings).join('\n'), '\n'];
  return privateFile(
    `${folder}/checked.conf`,
    own,
    content,
    'PostgreSQL checks new settings before they are used',
  );
};

const refusedCode = 78;

/** A preview checks a temporary file, whose name and line numbers would say nothing to the reader. */
const previewScript = `folder=$(mktemp -d) && trap 'rm -r "$folder"' EXIT && cat >"$folder/settings" || exit
said=$("$0" -D "$folder" --config-file="$folder/settings" -C port 2>&1)
[ $? = 1 ] || exit 0
printf '%s\\n' "$said" | sed -E '/skipping missing| contains errors/d; s/^.*(LOG|FATAL|DETAIL|HINT):  //; s/ in file .*//' >&2
exit ${refusedCode}`;

/**
 * Has the server's program read new settings before they reach its file; empty once it has accepted them. A running server
 * would only log a bad line, and then fail at its next start.
 */
export const checkWants = (
  input: Input,
  stage: string,
  { state, isPreview }: Facts,
  { bin, major }: Binaries,
  lines: Lines,
): readonly Want[] => {
  const accepted = acceptedNote(input.service);
  const hash = hashOf([major, lines.settings]);
  if (accepted.read(state).hash === hash) return [];
  const { settings: folder } = placesOf(input);
  const file = candidateFile(input, lines);
  const { path, because } = file;
  const argv = [`${bin}/postgres`, '-D', folder, `--config-file=${path}`, '-C', 'port'];
  const check = (command: Pick<StepOf<'command.run'>, 'argv' | 'input' | 'shown' | 'remedy'>): DoWant =>
    serverCommand(input, 'settings', { ...command, timeoutMs: 30_000, because }, stage);
  if (isPreview) {
    const preview = check({ argv: ['/bin/sh', '-c', previewScript, `${bin}/postgres`], input: file.content });
    return [{ ...preview, refusesWith: refusedCode }, ...preloadWants(input, stage, bin)];
  }
  const wants: readonly DoWant[] = [
    { kind: 'do', step: note(stage, accepted.write({ tried: hash }), 'these settings are tried') },
    doStep(stage, path, { ...file, kind: 'file.write' }),
    check({
      argv,
      shown: 'checking the settings',
      remedy: `correct services.${input.service}.options.settings`,
    }),
    { kind: 'do', step: note(stage, accepted.write({ hash }), 'PostgreSQL accepts these settings') },
  ];
  // A correction does not wait out the backoff of the mistake. These steps change nothing that the server reads.
  const tried = accepted.read(state).tried;
  const isCorrection = tried !== undefined && tried !== hash;
  return isCorrection ? wants.map(evenPaused) : wants;
};
