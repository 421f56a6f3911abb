/** HAProxy's configuration and systemd unit. Pure. */
import { sha256 } from '../../lib/sha256.ts';
import { routerCheckMs } from '../../model/verdict.ts';
import { serviceFolders, unitPlaces } from '../common/places.ts';
import { sandbox } from '../common/sandbox.ts';
import { bindOf, type Input, maxMembers, upstreamOf } from './options.ts';
import { poolerPlacesOf } from './pooler/places.ts';
import { poolerScript } from './pooler/script.ts';
import { readersScript } from './readers-script.ts';
import { scriptFor } from './script.ts';

export const placesOf = (input: Input) => {
  const { service, config } = input;
  const folder = serviceFolders(service, config).settings;
  return {
    ...unitPlaces(service),
    folder,
    config: `${folder}/haproxy.cfg`,
    script: `${folder}/router.lua`,
    members: `${folder}/members`,
    standby: `${folder}/members.standby`,
    pooler: poolerPlacesOf(input),
    runtime: `/run/hostkeel-${service}`,
  };
};

export type Places = ReturnType<typeof placesOf>;

const defaults = `defaults
  mode tcp
  log global
  maxconn 5000
  timeout connect 1s
  timeout check 1s
  # The server's wait_timeout ends idle connections. Keepalives find dead peers, and keep a load balancer's flows open.
  timeout client 24d
  timeout server 24d
  timeout client-fin 10s
  timeout server-fin 10s
  option tcpka
  clitcpka-idle 60s
  clitcpka-intvl 15s
  clitcpka-cnt 4
  srvtcpka-idle 15s
  srvtcpka-intvl 5s
  srvtcpka-cnt 3
  # A server that has just died is tried until its check fails. The connection is then held.
  retries 10
  option redispatch 1
`;

const routesOf = ({ options }: Input) =>
  [
    {
      name: 'primary',
      role: 'primary',
      port: options.primary_port,
      query: { connections: 'new' },
      checkMs: routerCheckMs,
      weight: 0,
      wanted: 'primary',
    },
    {
      name: 'replicas',
      role: 'replica',
      port: options.replica_port,
      query: { lag: `${options.max_lag}ms` },
      checkMs: 1_000,
      weight: 1,
      wanted: options.reads_on_primary ? 'replicas,primary' : 'replicas',
    },
  ] as const;

/** The primary learns from its check whether the pooler still has connections. */
const checkUri = ({ options }: Input, places: Places, role: string, query: URLSearchParams): string => {
  if (options.pooler === undefined || role !== 'primary') return `uri /${role}?${query}`;
  const pooler = `pooler=${bindOf(options)}:${options.pooler.port}&drained=%[str(drained),map(${places.pooler.files.state})]`;
  return `uri-lf /${role}?${String(query).replaceAll('%', '%%')}&${pooler}`;
};

const poolerVariables = ({ options: { pooler } }: Input, { pooler: { runtime, files } }: Places): string =>
  pooler
    ? `  setenv POOLER_CONSOLE ${runtime}/.s.PGSQL.${pooler.port}\n  setenv POOLER_STATE ${files.state}\n`
    : '';

const proxiesOf = (input: Input, places: Places): string => {
  const { options } = input;
  const { runtime } = places;
  const { serverPort, agentPort, names } = upstreamOf(input);
  const routes = routesOf(input).map(
    ({ name, role, port, query, checkMs, weight, wanted }) => `listen ${name}
  bind ${bindOf(options)}:${port}
  balance leastconn
  option httpchk
  http-check send meth GET ${checkUri(input, places, role, new URLSearchParams({ ...query, ...names }))}
  http-check expect status 200
  server-template member ${maxMembers * (options.standby ? 2 : 1)} 192.0.2.1:${serverPort} disabled weight ${weight} tcp-ut 30s check port ${agentPort} inter ${checkMs} rise 1 fall 1
  server hold unix@${runtime}/${name}.sock backup

frontend hold_${name}
  bind unix@${runtime}/${name}.sock
  tcp-request inspect-delay ${options.hold + 5_000}
  tcp-request content lua.hold ${wanted}
  tcp-request content use-service lua.no_${role} unless { var(txn.backend) -m found }
  use_backend %[var(txn.backend)]
`,
  );
  const health = `frontend health
  mode http
  bind ${bindOf(options)}:${options.health_port}
  timeout client 5s
  timeout http-request 5s
  http-request use-service lua.ready if { path /ready }
  http-request use-service prometheus-exporter if { path /metrics }
  http-request return status 404
`;
  return [defaults, ...routes, health].join('\n');
};

export const scriptText = (input: Input): string =>
  scriptFor(upstreamOf(input).protocol, input.options.standby !== undefined) +
  readersScript(upstreamOf(input), input.options.max_lag) +
  (input.options.pooler ? poolerScript : '');

/** HAProxy repeats it at /ready, which proves that a reload has worked. */
export const settingsDigest = (input: Input, places = placesOf(input)): string =>
  sha256(proxiesOf(input, places) + scriptText(input)).slice(0, 16);

export const configText = (input: Input, places = placesOf(input)): string => `global
  log stdout format short daemon notice
  maxconn 25000
  no strict-limits
  # Nothing is routed while the script changes a server.
  nbthread 1
  tune.lua.forced-yield 1000000
  setenv ROUTER_MEMBERS ${places.members}
  setenv ROUTER_HOLD ${input.options.hold / 1_000}
  setenv ROUTER_SETTINGS ${settingsDigest(input, places)}
${poolerVariables(input, places)}  lua-load ${places.script}

${proxiesOf(input, places)}`;

export const unitText = (input: Input): string => {
  const { config } = placesOf(input);
  return `[Unit]
Description=HAProxy, which leads to the primary and the replicas
After=network.target
StartLimitIntervalSec=0

[Service]
Type=notify
User=haproxy
Group=haproxy
RuntimeDirectory=hostkeel-${input.service}
RuntimeDirectoryMode=0700
ExecStart=/usr/sbin/haproxy -Ws -f ${config}
ExecReload=/usr/sbin/haproxy -c -q -f ${config}
ExecReload=/bin/sh -c 'kill -USR2 $MAINPID'
KillMode=mixed
Restart=always
RestartSec=1
SuccessExitStatus=143
LimitNOFILE=65536
NoNewPrivileges=true
CapabilityBoundingSet=
ProtectSystem=strict
ProtectHome=true
${sandbox}
[Install]
WantedBy=multi-user.target
`;
};
