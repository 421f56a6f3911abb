/** The systemd unit for MySQL, whose package has none, or has one that would start on any data. */
import { sandbox } from '../../common/sandbox.ts';
import type { MysqlOptions } from '../options.ts';

/** A complete unit in /etc, which overrides the package's. It restarts a crashed server, which comes up read-only. */
export const mysqlUnit = ({
  options,
  markerPath,
}: {
  readonly options: MysqlOptions;
  readonly markerPath: string;
}): string => {
  const runtime = /^\/run\/([\w.@-]+)\/[^/]+$/.exec(options.socket)?.[1];
  return `# Written by hostkeel.
[Unit]
Description=MySQL server
After=network.target
# No server starts on data that is not known to be this cluster's, whoever asks for it.
ConditionPathExists=${markerPath}
RequiresMountsFor=${options.datadir}

[Service]
Type=notify
User=mysql
Group=mysql
ExecStart=/usr/sbin/mysqld --defaults-extra-file=/etc/mysql/hostkeel.cnf
Restart=on-failure
RestartSec=1
TimeoutSec=0
LimitNOFILE=65535
# A drop-in may give it these (AmbientCapabilities=): for memory that is never swapped, and for threads with priorities.
CapabilityBoundingSet=CAP_IPC_LOCK CAP_SYS_NICE
NoNewPrivileges=true
# Settings name folders for logs, undo and temporary tables wherever they lie: so not strict, and no /tmp of its own.
ProtectSystem=full
ProtectHome=true
${sandbox}PrivateTmp=false
${runtime === undefined ? '' : `RuntimeDirectory=${runtime}\nRuntimeDirectoryMode=0755\n`}
[Install]
WantedBy=multi-user.target
`;
};
