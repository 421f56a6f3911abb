/** Texts that many remedies share: the paths of documentation pages, and commands that work as typed on a host. */

/** Where the package installs docs/. Not below /usr/share/doc, which small images leave out. */
export const docsFolder = '/usr/share/hostkeel/docs';

/** npm installs the programs in dist/, with docs/ beside it. */
export const docsBeside = (programs: string): string =>
  programs.endsWith('/dist') ? `${programs.slice(0, -'dist'.length)}docs` : docsFolder;

/** The path of a page on a host: `docPage('images')`. */
export const docPage = (name: string): string => `${docsBeside(import.meta.dirname)}/${name}.md`;

/**
 * Without a configuration systemd starts nothing and says nothing, so `validate` goes first. Without `--no-block` the command
 * would return only when the whole cluster has formed.
 */
export const startAgent = 'agent config validate && systemctl start --no-block hostkeel';

/** For what ends without a person. */
export const noAction = 'agent status --watch # no action is needed';

/** Whether a remedy changes nothing. Agents of every release send remedies as commands, so the command tells. */
export const onlyWaits = (remedy: string): boolean =>
  /^(on \S+: )?(agent status --watch|wait\b)/.test(remedy);

/** A cycle starts what is stopped, and puts a server in its role. */
export const runCycle = 'agent once # its agent does the same in the next cycle';

export const growDisk =
  'free space there, or grow the volume: aws ec2 modify-volume --volume-id VOLUME --size GIB';

export const endLag =
  'agent status --watch # if the lag grows, end long queries there, or use a larger instance';

/** Unlike `systemctl reload`, it leaves a unit that still starts as it is, so units ordered after it go on waiting. */
export const reloadAgent = 'systemctl kill --kill-who=main --signal=HUP hostkeel';

/** For a reading that has failed without a remedy of its own. */
export const restoreAccess = "restore this host's access to it; the agent keeps trying";

export const rejoinRaft = 'systemctl restart orchestrator # unless an election ends this within seconds';

export const acknowledgeRecovery = (uid: string): string => `agent orchestrator acknowledge ${uid}`;

/** For a recovery that has not ended, or whose successor has not claimed. */
export const settleRecovery = (uid: string): string =>
  `${acknowledgeRecovery(uid)} # only if it is stuck; it normally settles within a minute`;

/** During a pause of the cluster, the agents would disable them again. */
export const enableRecoveries = (isPaused: boolean): string =>
  isPaused ? 'agent resume --cluster' : 'agent orchestrator enable-recoveries';

export const endDowntime = (host: string): string => `agent orchestrator end-downtime ${host}`;
