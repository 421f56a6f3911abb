/** Where a program on a member reaches the primary. Pure. */
import type { AgentConfig } from '../../model/config.ts';
import { bindOf, isOutside, optionsSchema } from './options.ts';

export const localAddress = (bind: string, port: number): string => {
  if (['0.0.0.0', '*', '::'].includes(bind)) return `127.0.0.1:${port}`;
  return bind.includes(':') ? `[${bind}]:${port}` : `${bind}:${port}`;
};

/** Undefined unless the members run a router. */
export const routerAddress = (config: AgentConfig): string | undefined => {
  const router = Object.values(config.services)
    .flatMap(({ profile, options }) =>
      profile === 'router' ? (optionsSchema.safeParse(options).data ?? []) : [],
    )
    .find((one) => !isOutside(one));
  return router && localAddress(bindOf(router), router.primary_port);
};
