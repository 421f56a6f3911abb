/** Tells whether a rollback would leave a service without its configuration. */
import type { Files } from '../../host/files/port.ts';
import type { AgentState } from '../../model/state.ts';

/** False for a file that the stage has created and that has not proved itself yet: a rollback would remove it. */
export const hasPreviousVersion = async (
  path: string,
  stage: string,
  { stages }: AgentState,
  files: Pick<Files, 'kept'>,
): Promise<boolean> =>
  stages[stage]?.changed.includes(path) !== true ||
  (await files.kept(path).catch(() => undefined)) !== undefined;
