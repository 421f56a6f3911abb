/** Has a member's server programs read a new configuration's settings before it is stored. Changes nothing. */
import { readFile } from 'node:fs/promises';
import { askValidator } from '../../engine/apply/executors/validate.ts';
import { refusalOfSettings, settingsNotIn, validationOf } from '../../engine/plan/validation.ts';
import type { BoundService } from '../../engine/profile/bind.ts';
import type { Packages } from '../../host/packages/port.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Facts } from '../../model/facts.ts';
import { withNotes } from '../../model/note.ts';
import type { DoWant, ValidationWant } from '../../model/want.ts';

interface Check {
  readonly service: BoundService;
  readonly facts: Facts;
  readonly ports: Parameters<typeof askValidator>[0] & { readonly packages: Pick<Packages, 'installed'> };
  readonly signal: AbortSignal;
}

const wantsOf = ({ service, facts }: Check, state = facts.state) =>
  service.desired({ ...facts, state, isPreview: true }).flatMap(({ wants }) => wants);

const byValidator = async (check: Check, want: ValidationWant): Promise<string | undefined> => {
  const text = await readFile(want.path, 'utf8').catch(() => undefined);
  if (text === undefined || settingsNotIn(text, want).length === 0) return undefined;
  const notes = await askValidator(check.ports, validationOf(want, settingsNotIn(text, want)), check.signal);
  const answered = wantsOf(check, withNotes(check.facts.state, notes)).flatMap((one) =>
    one.kind === 'judge' && one.path === want.path ? settingsNotIn(text, one) : [],
  );
  return refusalOfSettings(answered)?.because;
};

const byCommand = async ({ service, ports, signal }: Check, { step, refusesWith }: DoWant) => {
  if (refusesWith === undefined || step.kind !== 'command.run') return undefined;
  const options = { ...step, description: 'hostkeel: would the server take these settings' };
  const limits = { signal, deadlineMs: step.timeoutMs };
  const { code, stderr } = await ports.processes.runTransient(step.argv, options, limits);
  return code === refusesWith
    ? `the server rejects settings of ${service.name}: ${stderr.trim()}`
    : undefined;
};

const packagesToInstall = async ({ ports, signal }: Check, { unlessInstalling = [] }: DoWant) => {
  if (unlessInstalling.length === 0) return [];
  const installed = await ports.packages.installed(unlessInstalling.flat(), { signal, deadlineMs: 30_000 });
  return unlessInstalling.filter((anyOf) => !anyOf.some((name) => installed.has(name))).flat();
};

/**
 * Throws what a server rejects, and returns what it rejects unless a new package helps. A program that fails for another reason
 * rejects nothing: the trial will show.
 */
export const checkSettings = async (check: Check): Promise<readonly string[]> => {
  const doubts: string[] = [];
  for (const want of wantsOf(check)) {
    if (want.kind !== 'judge' && want.kind !== 'do') continue;
    const refusal = await (want.kind === 'judge' ? byValidator(check, want) : byCommand(check, want));
    if (refusal === undefined) continue;
    const coming = want.kind === 'do' ? await packagesToInstall(check, want) : [];
    if (coming.length === 0)
      throw new OperatorError(
        'config',
        refusal,
        'correct the file; if the setting needs a new package, apply that first',
      );
    doubts.push(`unless ${coming.join(' or ')} provides what is missing, ${refusal}`);
  }
  return doubts;
};
