/** Accounts that read_only does not stop, judged by what their clients can write on a replica. */
import { createConnection } from 'mysql2/promise';
import { expect, it } from 'vitest';
import { inSession, makeNew, remedyIn, verdictOf } from './contents.ts';
import type { LabHost } from './host.ts';
import type { Lab } from './lab.ts';

interface Cluster {
  readonly lab: Lab;
  readonly primary: LabHost;
  readonly replica: LabHost;
  /** Ends when the replica has all that the primary wrote. */
  readonly replicate: () => Promise<void>;
}

const login = async ({ address }: LabHost, user: string) => {
  const client = await createConnection({
    host: address,
    port: 33_306,
    user,
    password: 'secret',
    allowPublicKeyRetrieval: true,
  });
  client.on('error', () => undefined);
  return client;
};

/** It deletes no row, so that a replica that takes it stays as it is. */
const write = 'DELETE FROM app.runs WHERE id < 0';

const canWrite = async (host: LabHost, user: string): Promise<boolean> => {
  const client = await login(host, user);
  const refusal = await client.query(write).then(
    () => undefined,
    (error: { errno: number }) => error.errno,
  );
  await client.end();
  if (refusal !== undefined) expect(refusal).toBe(1290);
  return refusal === undefined;
};

const odd = "o'x`\\";
const all = [
  "CREATE USER IF NOT EXISTS `member` IDENTIFIED BY 'secret'",
  "CREATE USER IF NOT EXISTS `o'x``\\` IDENTIFIED BY 'secret'",
  "GRANT ALL ON *.* TO `o'x``\\`",
];
const byRole = [
  'CREATE ROLE IF NOT EXISTS inner_role, outer_role',
  'GRANT ALL ON *.* TO inner_role',
  'GRANT inner_role TO outer_role',
  'GRANT outer_role TO member',
  'SET DEFAULT ROLE outer_role FOR member',
];

const mariadbTests = (cluster: () => Cluster): void => {
  const writers = async () => {
    const can = await Promise.all([odd, 'member', 'app'].map((user) => canWrite(cluster().replica, user)));
    return [odd, 'member', 'app'].filter((_, index) => can[index]);
  };
  const settle = async (): Promise<void> => {
    const { lab, primary, replica, replicate } = cluster();
    await lab.settle([primary]);
    await replicate();
    await lab.settle([replica]);
  };

  it.each([
    ['an older cluster', undefined],
    ['adopted data', { defaults: 1, adopted: true }],
  ])('revokes nothing in %s, and prints the REVOKE that works', async (_, origin) => {
    const { lab, primary, replica, replicate } = cluster();
    makeNew(lab, origin);
    await inSession(primary, all);
    await settle();
    expect(await writers()).toEqual([odd]);
    const verdict = await verdictOf(replica, 'read-only');
    expect(verdict.outcome).toBe('degraded');
    await inSession(primary, remedyIn(verdict));
    await replicate();
    expect([await writers(), (await verdictOf(replica, 'read-only')).outcome]).toEqual([[], 'pass']);
  });

  it('revokes READ_ONLY ADMIN in a new cluster, from accounts, roles and PUBLIC, and ends their sessions on replicas', async () => {
    const { lab, primary, replica, replicate } = cluster();
    const spared = ['CREATE USER dba@localhost', 'GRANT ALL ON *.* TO dba@localhost'];
    makeNew(lab, { defaults: 1, adopted: false });
    await inSession(primary, [...all, ...byRole, ...spared]);
    await replicate();
    expect(await writers()).toEqual([odd, 'member']);
    const [kept, member, plain] = await Promise.all(
      [odd, 'member', 'app'].map((user) => login(replica, user)),
    );
    const onPrimary = await login(primary, odd);
    await settle();
    expect(await writers()).toEqual([]);
    for (const client of [kept, member])
      await expect(client?.query(write)).rejects.toThrow(/closed|lost|EPIPE|killed/);
    await plain?.query('SELECT 1');
    await onPrimary.query(write);

    await primary.query('GRANT READ_ONLY ADMIN ON *.* TO PUBLIC');
    await replicate();
    expect(await writers()).toEqual([odd, 'member', 'app']);
    await settle();
    expect(await writers()).toEqual([]);
    const holders =
      "SELECT grantee FROM information_schema.user_privileges WHERE privilege_type = 'READ_ONLY ADMIN'";
    expect(JSON.stringify(await primary.query(holders))).toMatch(/^(?=.*'dba'@)(?=.*'root'@)/);
    for (const client of [plain, onPrimary]) client?.destroy();
  });
};

/** `cluster`: has the table app.runs, and the account app with all privileges on it. */
export const privilegeTests = (isMariadb: boolean, cluster: () => Cluster): void => {
  if (isMariadb) {
    mariadbTests(cluster);
    return;
  }
  it('stops an account with all privileges by super_read_only, and prints a REVOKE that works', async () => {
    const { lab, primary, replica, replicate } = cluster();
    makeNew(lab, undefined);
    await inSession(primary, all);
    await replicate();
    expect(await canWrite(replica, odd)).toBe(false);
    await inSession(primary, remedyIn(await verdictOf(replica, 'read-only')));
    await replicate();
    expect(await verdictOf(replica, 'read-only')).toMatchObject({ outcome: 'pass' });
  });
};
