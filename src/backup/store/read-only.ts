/** A store of another cluster's backups. It has no way to write, whatever its login would allow. */
import { OperatorError } from '../../model/errors.ts';
import type { Store } from './port.ts';

export const readOnly = (store: Store): Store => {
  const refuse = (key: string): Promise<never> =>
    Promise.reject(
      new OperatorError(
        'refused',
        `${store.where}/${key} belongs to another cluster, whose backups are only read`,
        'report this as a fault of the agent',
      ),
    );
  return {
    where: store.where,
    get: (...args) => store.get(...args),
    list: (...args) => store.list(...args),
    read: (...args) => store.read(...args),
    drafts: (...args) => store.drafts(...args),
    put: refuse,
    create: refuse,
    remove: refuse,
    discard: refuse,
  };
};
