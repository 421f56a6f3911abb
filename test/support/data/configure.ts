/** The built program as that of a cluster of one, with backups of a server that runs alone. */
import type { Bundled } from '../bundle/bundled.ts';
import type { Alone } from '../mysql/alone.ts';

/** `backup`: that option, in YAML. */
export const configureBackups = (
  agent: Bundled,
  { socket, datadir }: Alone,
  backup: string,
  secret = '{"monitor": "a", "peer": "b"}',
  dialect = 'auto',
): void => {
  agent.write(
    'agent.yaml',
    `cluster: { name: orders, provider: static, expected: 1, incarnation: one, members: [{ id: one, address: 127.0.0.1 }] }
secrets: { provider: file, credentials: ${agent.write('secret.json', secret)} }
roles: { provider: file, path: ${agent.directory}/roles }
services: { mysql: { profile: mysql, options: { dialect: ${dialect}, socket: ${socket}, datadir: ${datadir}, backup: ${backup} } } }
`,
  );
};
