/** The hooks of the recordings: what Orchestrator ran, with which environment. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { phases } from '../../../src/operations/hooks/events/phases.ts';
import { recording } from './read.ts';

const schema = z.looseObject({
  events: z.array(z.looseObject({ hook: z.string(), env: z.record(z.string(), z.string()) })).default([]),
});

export interface RecordedHook {
  /** Of the file, without `hooks-` and `.json`. */
  readonly scenario: string;
  /** By the list that ran it. */
  readonly phase: string;
  readonly env: { readonly [name: string]: string };
}

/** All of them, by scenario, in the order in which they ran. Throws for a list that no phase is for. */
export const recordedHooks = (): readonly RecordedHook[] =>
  readdirSync(join(import.meta.dirname, '../../fixtures/orchestrator'))
    .filter((file) => file.startsWith('hooks-'))
    .sort()
    .flatMap((file) => {
      const name = file.slice(0, -'.json'.length);
      return schema.parse(recording(name)).events.map(({ hook, env }) => {
        const phase = phases.find((p) => p.list === hook)?.name;
        if (phase === undefined) throw new Error(`${name}: no phase is for ${hook}`);
        return { scenario: name.slice('hooks-'.length), phase, env };
      });
    });
