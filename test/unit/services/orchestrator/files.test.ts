/** Orchestrator's secrets on disk: in files of their own, and nothing breaks out of its quotes. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { reveal } from '../../../../src/host/reveal.ts';
import { describeText, Secret, type Text } from '../../../../src/model/secret.ts';
import {
  apiAuth,
  credentialsFile,
  directories,
  dropIn,
  pickSecrets,
  privateFile,
} from '../../../../src/services/orchestrator/desired-files.ts';
import { fingerprints } from '../../../../src/services/orchestrator/desired-unit.ts';
import { bundle, password } from '../../../support/membership/orchestrator.ts';

const credential = (purpose: string, value: string, username = purpose) => ({
  username,
  password: password(purpose, value),
});

const secrets = (value = 'topo', api = 'door', replication = 'copy') => ({
  topology: credential('orchestrator', value),
  api: credential('orchestrator-api', api),
  replication: credential('replication', replication),
});

/** As gcfg reads it: quotes, backslash escapes. */
const parseCnf = (text: string): Record<string, string> =>
  Object.fromEntries(
    [...text.matchAll(/^(\w+) = "((?:[^"\\]|\\.)*)"$/gm)].map(([, key, value]) => [
      key,
      (value ?? '').replaceAll(/\\(.)/g, (_, c: string) => ({ n: '\n', t: '\t' })[c] ?? c),
    ]),
  );

const parsePrivate = (text: Text): Record<string, string> =>
  JSON.parse(reveal(text)) as Record<string, string>;

describe('the credentials file', () => {
  it('has user and password in [client], for its owner alone', () => {
    const file = credentialsFile(secrets());
    expect(reveal(file.content)).toBe('[client]\nuser = "orchestrator"\npassword = "topo"\n');
    expect(file).toMatchObject({
      path: '/etc/orchestrator-topology.cnf',
      mode: 0o600,
      owner: 'orchestrator',
    });
  });

  it('is shown without the password', () => {
    expect(describeText(credentialsFile(secrets()).content)).toBe(
      '[client]\nuser = "orchestrator"\npassword = "[secret orders/mysql:orchestrator v1]"\n',
    );
  });

  it('gives back every password, whatever it is made of', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'grapheme', minLength: 1 }), (value) => {
        const text = reveal(credentialsFile(secrets(value)).content);
        expect(parseCnf(text)['password']).toBe(value);
      }),
    );
  });
});

describe('the private configuration file', () => {
  it('has the API login and the replication account', () => {
    const file = privateFile(secrets());
    expect(parsePrivate(file.content)).toEqual({
      HTTPAuthUser: 'orchestrator-api',
      HTTPAuthPassword: 'door',
      ReplicationCredentialsQuery: "SELECT 'replication', 'copy', '', '', ''",
    });
    expect(file).toMatchObject({
      path: '/usr/local/orchestrator/conf/orchestrator.conf.json',
      mode: 0o600,
      owner: 'orchestrator',
    });
  });

  it('has an empty query when the secret has no replication account: an absent key would keep the old one', () => {
    const { topology, api } = secrets();
    expect(parsePrivate(privateFile({ topology, api }).content)['ReplicationCredentialsQuery']).toBe('');
  });

  it('is JSON and SQL for every password', async () => {
    const text = fc.string({ unit: 'grapheme', minLength: 1 });
    await fc.assert(
      fc.property(text, text, (api, replication) => {
        const parsed = parsePrivate(privateFile(secrets('x', api, replication)).content);
        expect(parsed['HTTPAuthPassword']).toBe(api);
        const query = parsed['ReplicationCredentialsQuery'] ?? '';
        const literal =
          /^SELECT 'replication', '((?:[^'\\]|''|\\.)*)', '', '', ''$/su.exec(query)?.[1] ?? 'no match';
        expect(literal.replaceAll("''", "'").replaceAll('\\\\', '\\')).toBe(replication);
      }),
    );
  });
});

describe('the secrets that are picked', () => {
  it('are none without the key orchestrator', () => {
    expect(pickSecrets(bundle('replication'))).toBeUndefined();
  });

  it('have the API login of the secret when there is one', () => {
    const picked = pickSecrets(bundle('orchestrator', 'orchestrator-api'));
    expect(picked === undefined ? '' : reveal(apiAuth(picked))).toBe('orchestrator-api:orchestrator-api-pw');
  });

  it('have an API password of their own otherwise: the same on every host, and not the servers’', () => {
    const auth = [1, 2].map(() => {
      const picked = pickSecrets(bundle('orchestrator'));
      return picked === undefined ? '' : reveal(apiAuth(picked));
    });
    expect(auth[0]).toMatch(/^hostkeel:[0-9a-f]{64}$/);
    expect(auth[1]).toBe(auth[0]);
    expect(auth[0]).not.toContain('orchestrator-pw');
  });
});

describe('the fingerprints of what is loaded', () => {
  const settings = { RaftNodes: ['10.0.0.1:10008'], Debug: false, RecoveryPeriodBlockSeconds: 300 };
  const changed = (extra: object, now = secrets()) => {
    const before = fingerprints(settings, secrets());
    const after = fingerprints({ ...settings, ...extra }, now);
    return [before.hot !== after.hot && 'hot', before.cold !== after.cold && 'cold'].filter(Boolean).join();
  };

  it('tell hot keys from those that need a restart', () => {
    expect(changed({})).toBe('');
    expect(changed({ RecoveryPeriodBlockSeconds: 30 })).toBe('hot');
    expect(changed({ Debug: true })).toBe('cold');
  });

  it('leave RaftNodes out: peers change live, and are compared with raft-peers', () => {
    expect(changed({ RaftNodes: ['10.0.0.1:10008', '10.0.0.2:10008'] })).toBe('');
  });

  it('take rotated passwords of the servers up at SIGHUP, and of the API at a restart', () => {
    expect(changed({}, secrets('rotated'))).toBe('hot');
    expect(changed({}, secrets('topo', 'door', 'rotated'))).toBe('hot');
    expect(changed({}, secrets('topo', 'rotated'))).toBe('cold');
  });

  it('do not change when only the version of the secret does', () => {
    const renewed = new Secret('orders/mysql:orchestrator', 'v2', 'topo');
    expect(changed({}, { ...secrets(), topology: { username: 'orchestrator', password: renewed } })).toBe('');
  });

  it('hold nothing of a password', () => {
    expect(JSON.stringify(fingerprints(settings, secrets('topo')))).not.toContain('topo');
  });
});

describe('the drop-in and the directories', () => {
  const text = reveal(dropIn.content);

  it('restart a crashed Orchestrator within limits and let a writing hook finish', () => {
    for (const line of [
      'Restart=on-failure',
      'StartLimitBurst=10',
      'KillMode=process',
      'LimitNOFILE=65536',
      // Errors go there; without the second line they would follow the first.
      'StandardOutput=null',
      'StandardError=journal',
    ]) {
      expect(text.split('\n')).toContain(line);
    }
  });

  it('run it as its own user, in the directory where it finds the private file', () => {
    expect(text).toContain('User=orchestrator\n');
    expect(text).toContain('WorkingDirectory=/usr/local/orchestrator\n');
    expect(dropIn.path).toBe('/etc/systemd/system/orchestrator.service.d/hostkeel.conf');
  });

  it('sandbox it, and leave its hooks what they need: Node, and an inbox that may be recreated', () => {
    const lines = text.split('\n');
    for (const line of ['NoNewPrivileges=true', 'ProtectSystem=full', 'PrivateTmp=true'])
      expect(lines).toContain(line);
    expect(lines.filter((line) => /^(MemoryDenyWriteExecute|ProtectSystem=strict)/.test(line))).toEqual([]);
  });

  it('keep data and secrets from others', () => {
    const modes = Object.fromEntries(directories.map((d) => [d.path, `${d.owner} ${d.mode.toString(8)}`]));
    expect(modes).toEqual({
      '/var/lib/orchestrator': 'orchestrator 750',
      '/var/lib/orchestrator/raft': 'orchestrator 750',
      '/usr/local/orchestrator': 'root 755',
      '/usr/local/orchestrator/conf': 'orchestrator 750',
      '/var/lib/hostkeel/inbox': 'orchestrator 700',
    });
  });
});
