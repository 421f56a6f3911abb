/** The command reaches the arbiter through the daemon's socket. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { controlRoutes } from '../../../../src/daemon/http/routes.ts';
import type { OperationDeps } from '../../../../src/daemon/operations/operation.ts';
import { unblockOf } from '../../../../src/daemon/operations/unblock.ts';
import type { ServicePorts } from '../../../../src/engine/profile/profile.ts';
import { type TestHost, testHost } from '../../../support/builders/host.ts';
import { controlSample, viewSample } from '../../../support/builders/view.ts';

let host: TestHost;
beforeEach(() => {
  host = testHost();
});
afterEach(() => host.remove());

const run = (...args: string[]) => host.agent(['orchestrator', ...args]);

const daemon = (...arbiters: readonly object[]) => {
  const deps = {
    agent: { assembled: { services: [{ unblock: () => undefined }, ...arbiters] } },
    cycle: async () => ({ facts: {} }),
    log: { warn: vi.fn() },
    wakeups: { wake: vi.fn() },
  } as unknown as OperationDeps;
  return host.daemon(
    controlRoutes(viewSample(), controlSample({ unblock: unblockOf(deps, {} as ServicePorts) })),
  );
};

it('passes the request on, and prints the result', async () => {
  const unblock = vi.fn().mockResolvedValue({ changed: true, sentence: 'done' });
  await daemon({ unblock });
  expect(await run('acknowledge', '17:ab')).toMatchObject({ code: 0, stdout: 'done\n' });
  expect(unblock.mock.calls[0]?.[1]).toEqual({ action: 'acknowledge', subject: '17:ab' });
});

it('is refused without Orchestrator', async () => {
  await daemon();
  expect(await run('enable-recoveries')).toMatchObject({ code: 4 });
});

it.each(['acknowledge', 'end-downtime', 'enable-recoveries now', 'recover'])(
  '%s is wrong usage',
  async (line) => {
    expect(await run(...line.split(' '))).toMatchObject({ code: 64 });
  },
);
