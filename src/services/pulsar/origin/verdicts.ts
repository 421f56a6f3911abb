/** The checks that say what a cluster lacks of the defaults: what is coming, and what is left to a person. Pure. */

import { outdatedPeers } from '../../../cluster/members/upgraded.ts';
import type { BaseFacts } from '../../../engine/profile/profile.ts';
import type { AgentConfig } from '../../../model/config.ts';
import { docPage } from '../../../model/remedies.ts';
import { hasService } from '../../../model/report.ts';
import type { PulsarOrigin } from '../../../model/roles.ts';
import type { CheckVerdict } from '../../common/check-verdict.ts';
import { definePulsarCheck } from '../define-check.ts';
import { goalOf } from '../security/goal.ts';
import { acceptsOn } from '../security/posture.ts';
import { dueChanges, type Outlook, objectionTo, obstacleNow, type Restarting } from './change-over.ts';
import { isOptedOut, takesDefault, takesDefaultTokens, withDefaultOptions } from './default-options.ts';

const page = docPage('pulsar/security');

const sayDefaults = definePulsarCheck(
  'defaults',
  'self',
  'all hosts have the present defaults',
  'that the servers have restarted with them',
);
const sayEncryption = definePulsarCheck(
  'encryption',
  'self',
  'ZooKeeper and the bookies take only TLS, or the options say otherwise',
  'that the network is private',
);
const sayTokens = definePulsarCheck(
  'tokens',
  'self',
  'required, or the options say otherwise',
  'that applications use it',
);

const warning = (verdict: CheckVerdict, remedy: string): CheckVerdict => ({
  ...verdict,
  warning: { kind: 'security', because: verdict.because, remedy },
});

/** An outdated agent closes only what the options close. */
const evaluateHosts = (
  config: AgentConfig,
  origin: PulsarOrigin,
  facts: BaseFacts,
): readonly CheckVerdict[] => {
  const full = withDefaultOptions(config, origin);
  const isLeftOpen = (service: string): boolean => {
    const { serves, posture } = goalOf(full, service);
    const given = goalOf(config, service).posture;
    return serves.some(
      (link) => acceptsOn(posture, link) === 'secure' && acceptsOn(given, link) !== 'secure',
    );
  };
  const open = outdatedPeers(facts).flatMap(({ instance, status }) => {
    const services = Object.keys(config.services).filter((one) => hasService(status, one) && isLeftOpen(one));
    return services.length === 0 ? [] : [`${services.join(', ')} on ${status?.about?.hostname ?? instance}`];
  });
  if (open.length === 0) return [];
  const because = `an outdated agent lets anybody into ${open.join('; ')}`;
  const remedy = "upgrade that host's agent, and give the group an image with the present release";
  return [{ ...sayDefaults('degraded', 'a host is open', because), remedy }];
};

const texts: { readonly [change in Restarting]: { readonly gives: string; readonly keeps: string } } = {
  settings: {
    gives: "the present default settings, with the bookies' admin port for root alone",
    keeps: 'http_users',
  },
  tls: { gives: 'TLS beside the plain ports', keeps: 'tls: off' },
  servers: { gives: 'ZooKeeper and bookies that take only TLS', keeps: 'tls: { plain: open }' },
};

const evaluateComing = (
  coming: readonly Restarting[],
  obstacle: string | undefined,
): readonly CheckVerdict[] => {
  if (coming.length === 0) return [];
  const list = (part: 'gives' | 'keeps', joint: string) => coming.map((one) => texts[one][part]).join(joint);
  const waits = obstacle === undefined ? '' : `. That waits: ${obstacle}`;
  const because = `the cluster will change over, in a rolling restart, to ${list('gives', '; and to ')}${waits}`;
  const remedy = `to hold it back: agent pause --cluster; to do without a part, set ${list('keeps', ', or ')} (${page})`;
  return [warning(sayDefaults('pass', 'a change-over is coming', because), remedy)];
};

const evaluateEncryption = (config: AgentConfig, origin: PulsarOrigin, objection: string | undefined) => {
  const lacksTls =
    origin.defaults > 0 &&
    !origin.tls &&
    !isOptedOut(config) &&
    Object.values(config.services).some(takesDefault);
  const why = lacksTls ? origin.because : objection;
  if (why === undefined) return [];
  const found = origin.tls ? 'plain connections are taken' : 'no TLS by default';
  const because = `ZooKeeper and the bookies admit anybody, and do not close by themselves: ${why}`;
  const remedy = `follow "Securing a running cluster" in ${page}; any value of the option tls ends this warning`;
  return [warning(sayEncryption('pass', found, because), remedy)];
};

/** `config` has the defaults. */
const evaluateTokens = (config: AgentConfig): readonly CheckVerdict[] => {
  if (!Object.values(config.services).some((one) => one.profile === 'broker' && takesDefaultTokens(one)))
    return [];
  const because = 'the brokers admit anybody, and any client may do everything';
  const remedy = `follow "Securing a running cluster" in ${page}; the broker's option tokens: off ends this warning`;
  return [warning(sayTokens('pass', 'not asked for', because), remedy)];
};

/** `outlook` is undefined if no change is due. */
export const evaluateDefaults = (
  config: AgentConfig,
  origin: PulsarOrigin,
  facts: BaseFacts,
  outlook: Outlook | undefined,
): readonly CheckVerdict[] => {
  const objectionOf = (change: Restarting) => outlook && objectionTo(change, config, facts, outlook);
  const due = dueChanges(config, origin);
  // Recording TLS changes nothing for servers that have the option.
  const isIdle = (change: Restarting) =>
    change === 'tls' && !Object.values(config.services).some(takesDefault);
  const coming = due.filter((change) => objectionOf(change) === undefined && !isIdle(change));
  const open = evaluateHosts(config, origin, facts);
  return [
    ...(open.length > 0 ? open : evaluateComing(coming, outlook && obstacleNow(config, facts, outlook))),
    ...evaluateEncryption(config, origin, due.map(objectionOf).find(Boolean)),
    ...evaluateTokens(withDefaultOptions(config, origin)),
  ];
};
