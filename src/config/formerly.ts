/** Validates `formerly`, the earlier names of a service. */
import { isObject } from './merge.ts';
import { valueAt } from './path.ts';
import type { Finding } from './rules.ts';

/** The data, the backups and the peers of the other profiles know their service by its name. */
const renamable = 'service';

export const checkFormerly = (value: unknown): readonly Finding[] => {
  const services = valueAt(value, ['services']);
  const names = isObject(services) ? Object.keys(services) : [];
  const heirs = new Map<unknown, string>();
  return names.flatMap((service): readonly Finding[] => {
    const path = ['services', service, 'formerly'];
    const [listed, profile] = [valueAt(value, path), valueAt(value, ['services', service, 'profile'])];
    if (!Array.isArray(listed) || listed.length === 0) return [];
    if (profile !== renamable) {
      const message = `only a service with profile ${renamable} can be renamed; the data of others is marked with their name: keep the name ${String(listed[0])}`;
      return [{ path, part: 'key', message }];
    }
    return listed.flatMap((former, at): readonly Finding[] => {
      const heir = heirs.get(former) ?? service;
      heirs.set(former, heir);
      const wrong = (message: string) => [{ path: [...path, at], part: 'value', message } as const];
      if (names.includes(former))
        return wrong(`${former} is still the name of a service: remove that service, or this entry`);
      return heir === service
        ? []
        : wrong(`${former} is a former name of ${heir} too: only one can have its data`);
    });
  });
};
