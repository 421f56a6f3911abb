/** Renders Orchestrator's TLS: its files, settings and unit lines, and what the other members are told. Pure. */
import { raftReport } from '../../cluster/reports/raft.ts';
import type { JsonObject } from '../../model/json.ts';
import type { Published } from '../../model/report.ts';
import type { FileWant } from '../../model/want.ts';
import { rootFile } from '../common/wants.ts';
import { sqlClientReport } from '../mysql/tls/published.ts';
import type { Observed } from './observe.ts';
import type { Tls } from './observe-tls.ts';
import { loadedCopy, paths } from './paths.ts';

const mayRun = ({ unit }: Pick<Observed, 'unit'>): boolean =>
  unit.kind === 'unknown' || ['active', 'reloading'].includes(unit.value.active);

/**
 * Any reload applies the switch for the logins, but only a start loads the authorities. So a process that runs without them
 * keeps its logins until its successor answers.
 */
export const tlsToRender = (observed: Pick<Observed, 'tls' | 'unit' | 'token'>): Tls | undefined => {
  const { wanted, loaded, hasLogins = false } = observed.tls ?? {};
  const isReady = hasLogins || !mayRun(observed) || (loaded !== undefined && observed.token.kind === 'known');
  return wanted && { ...wanted, logins: wanted.logins && isReady };
};

export const tlsFiles = ({ authorities, certificate }: Tls): readonly FileWant[] => [
  rootFile(paths.authority, [authorities], "Orchestrator verifies the servers and raft's leader with it"),
  {
    ...rootFile(
      paths.certificate,
      [certificate.key, '\n', certificate.chain],
      'Orchestrator serves HTTPS with it',
    ),
    mode: 0o600,
    owner: paths.user,
    group: paths.user,
  },
];

export const tlsSettings = (
  { verifies, logins, isClient }: Pick<Tls, 'verifies' | 'logins' | 'isClient'>,
  place = loadedCopy,
): JsonObject => ({
  UseSSL: true,
  SSLCAFile: place(paths.authority),
  SSLCertFile: place(paths.certificate),
  SSLPrivateKeyFile: place(paths.certificate),
  SSLSkipVerify: !verifies,
  MySQLTopologyUseMutualTLS: logins,
  MySQLTopologySSLCAFile: place(paths.authority),
  MySQLTopologySSLCertFile: isClient ? place(paths.certificate) : '',
  MySQLTopologySSLPrivateKeyFile: isClient ? place(paths.certificate) : '',
  MySQLTopologySSLSkipVerify: !verifies,
});

export const tlsUnitLines = `# It reads each certificate once, at first use. The copies tell the agent what this process has.
RuntimeDirectory=${paths.runtimeName}
RuntimeDirectoryMode=0700
ExecStartPre=/bin/cp ${paths.authority} ${paths.certificate} ${paths.config} /run/${paths.runtimeName}/
# It verifies the servers by the system's authorities, whatever MySQLTopologySSLCAFile says.
Environment=SSL_CERT_FILE=${loadedCopy(paths.authority)} SSL_CERT_DIR=/nonexistent
`;

/** systemd leaves a runtime directory that the unit no longer names, and the copies would pass for the next process's. */
export const leavingUnitLines = `ExecStartPre=+/bin/rm -rf /run/${paths.runtimeName}\n`;

/** During a restart, the unit may be read as active while its copies are gone. That is no process without TLS. */
const isBetweenRuns = (observed: Observed): boolean =>
  !mayRun(observed) || (observed.tls?.hasLogins === true && observed.tls.loaded === undefined);

/** Orchestrator shows its certificate only to a server that it verifies. */
export const presentedBy = (observed: Observed): 'x509' | 'ssl' | 'none' => {
  const tls = isBetweenRuns(observed) ? observed.tls?.wanted : observed.tls?.loaded;
  if (tls?.logins !== true) return 'none';
  return tls.isClient && tls.verifies ? 'x509' : 'ssl';
};

/** The servers wait for `sqlClient` before they change their authority, or require TLS. A stopped process holds nothing up. */
export const publishTls = (observed: Observed): Published => {
  if (observed.tls === undefined || isBetweenRuns(observed)) return {};
  const { loaded } = observed.tls;
  const verifies = loaded?.verifies === true ? 'identity' : 'authority';
  return {
    ...raftReport.write({ https: loaded !== undefined }),
    ...sqlClientReport.write({
      sqlClient: {
        verifies: loaded?.logins === true ? verifies : 'none',
        trusts: loaded?.trusts ?? [],
        ...(loaded && { presents: loaded.certificate.id }),
      },
    }),
  };
};
