/** Reads the secret, and which keys the cluster's servers accept, for `agent token`. It needs no daemon. */
import { openAgent } from '../../daemon/wiring/open.ts';
import { reveal } from '../../host/reveal.ts';
import { commandStartupMs } from '../../model/call.ts';
import { markerOf } from '../../model/key-names.ts';
import { known } from '../../model/reading.ts';
import { createSecrets } from '../../providers/secrets/index.ts';
import { checkTokenRequest, issueToken, tokenKey, unknownRole, withDefaults } from '../../services/tokens.ts';
import type { CommandContext } from '../command.ts';

const deadlineMs = 30_000;
const fresh = { membersMs: 0, secretsMs: 0, rolesMs: 0 };

export const makeToken = async (ctx: CommandContext, role: string, lifetimeMs: number | undefined) => {
  const call = { signal: ctx.signal, deadlineMs, startupMs: commandStartupMs };
  const { agent, adapters, state } = await openAgent(ctx);
  const { config, identity, collector } = await agent.assembly(ctx.signal);
  const facts = await collector.base(state.now(), fresh, false, call);
  // The facts lack the rotation's marker, which has to be of the same version of the secret as the keys.
  const keys = [tokenKey, markerOf(tokenKey), markerOf('tls')];
  const secrets = createSecrets(config, { ...adapters, region: identity.region, keys });
  const bundle = await secrets.bundle(call);
  // A derived key changes with the one that it follows from.
  const marker = bundle.credentials[markerOf(tokenKey in bundle.credentials ? tokenKey : 'tls')]?.password;
  const given = withDefaults(config, { ...facts, secrets: known(bundle, facts.at) });
  checkTokenRequest(given.config, role);
  const expires = lifetimeMs && Math.ceil((adapters.clock.now().wall + lifetimeMs) / 1_000);
  const { token, warning } = issueToken(given.config, given.facts, {
    role,
    expires,
    rotation: marker && reveal([marker]),
  });
  return {
    role,
    token: reveal([token]),
    expires: expires === undefined ? null : new Date(expires * 1_000).toISOString(),
    warning: warning ?? unknownRole(given.config, role) ?? null,
  };
};
