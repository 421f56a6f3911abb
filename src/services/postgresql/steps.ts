/** Builders for the steps that any PostgreSQL server has. Pure. */

import type { Text } from '../../model/secret.ts';
import type { StepOf } from '../../model/step.ts';
import type { DoWant } from '../../model/want.ts';
import { doStep } from '../common/wants.ts';
import type { Input } from './options.ts';
import { placesOf, socketOf } from './places.ts';

type Fields<K extends 'command.run' | 'sql.run'> = Omit<StepOf<K>, 'id' | 'kind'>;

/** Runs a program as the server's account, which may not be allowed into the agent's working directory. */
export const serverCommand = (
  input: Input,
  subject: string,
  command: Fields<'command.run'>,
  stage = input.service,
): DoWant =>
  doStep(stage, subject, { kind: 'command.run', ...placesOf(input).as, directory: '/', ...command });

/** Runs statements as the superuser, over the socket. */
export const superuserSql = (
  input: Input,
  stage: string,
  subject: string,
  statements: readonly (string | Text)[],
  {
    database = 'postgres',
    ...more
  }: Omit<Fields<'sql.run'>, 'target' | 'statements'> & { readonly database?: string },
): DoWant =>
  doStep(stage, subject, {
    kind: 'sql.run',
    target: { socket: socketOf(input), database },
    statements: statements.map((one) => [one].flat()),
    ...more,
  });
