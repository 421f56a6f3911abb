import { describe, expect, it } from 'vitest';
import { secretsIn } from '../../../src/image/secrets.ts';

const key = ['-----BEGIN OPENSSH', 'PRIVATE KEY-----'].join(' ');
const pgp = ['-----BEGIN PGP', 'PRIVATE KEY BLOCK-----'].join(' ');
const jwt = ['eyJhbGciOiJIUzI1NiJ9', 'eyJzdWIiOiJhZG1pbiJ9', 'c2lnbmVkLWJ5LW5vYm9keQ'].join('.');

const secretIn = (path: string, text: string): string | undefined => secretsIn(path, text)[0]?.what;

describe('secretsIn', () => {
  it.each([
    ['/root/.ssh/id_rsa', `${key}\nabc`, 'a private key'],
    ['/root/backup.asc', `${pgp}\n\nabc`, 'a private key'],
    ['/etc/x.env', `AWS_ACCESS_KEY_ID=AKIA${'A'.repeat(16)}\n`, 'an AWS access key'],
    ['/etc/x.env', `TOKEN=ghp_${'a'.repeat(36)}\n`, 'an access token'],
    ['/opt/pulsar/conf/client.token', jwt, 'an access token'],
    ['/opt/pulsar/conf/client.conf', `authParams=token:${jwt}\n`, 'an access token'],
    [
      '/opt/pulsar/conf/broker.conf',
      `brokerClientAuthenticationParameters={"token":"${jwt}"}\n`,
      'an access token',
    ],
    ['/etc/shadow', 'root:*:1::::::\nadmin:$y$j9T$x$y:1::::::\n', 'the password of a user'],
    ['/etc/hostkeel/credentials.json', '{"orchestrator":"c0rrect-horse","peer":"x"}', "a cluster's agents"],
    ['/srv/x', '{ "monitor": { "username": "m", "password": "x" } }\n', "a cluster's agents"],
  ])('finds what no image may hold in %s', (path, text, words) => {
    expect(secretIn(path, text)).toContain(words);
  });

  it.each([
    '[client]\npassword = "c0rrect-horse"\n',
    '{\n  "MySQLTopologyPassword": "c0rrect-horse"\n}\n',
    '{"user":"app","password":"c0rrect-horse"}',
    'export DB_PASSWORD=c0rrect-horse\n',
    '[Service]\nEnvironment=DB_PASSWORD=c0rrect-horse\n',
    'DB_PASS=c0rrect-horse\n',
    'MYSQL_PWD=c0rrect-horse\n',
    'db_passwd: c0rrect-horse\n',
    'password=$c0rrect-horse\n',
    "password: 'c#0rrect-horse'\n",
    'PASSWORD=#c0rrect-horse\n',
    'password=%c0rrect-horse\n',
    'SECRET=c0rrect-horse\n',
    '[Service]\nEnvironment="API_SECRET=c0rrect-horse"\n',
    'environment: { TOKEN: c0rrect-horse }\n',
    'export ACCESS_TOKEN=c0rrect-horse\n',
    '{ "access_token": "c0rrect-horse" }\n',
    '[Service]\nExecStart=/usr/bin/app \\\n  --db-password c0rrect-horse\n',
    'deb https://app:c0rrect-horse@repo.example/debian bookworm main\n',
    'baseurl=https://app:c0rrect-horse@repo.example/$basearch\n',
    'DATABASE_URL=postgres://app:c0rrect-horse@db/app\n',
    'machine repo.example/debian login app password c0rrect-horse\n',
    'machine repo.example\n  login app\n  password c0rrect-horse\n',
    '# for the application\npassword=c0rrect-horse # of last year\n',
  ])('finds a password wherever its key begins and whatever it begins with: %j', (text) => {
    expect(secretIn('/etc/x', text)).toBe('a password');
  });

  it.each([
    ['/etc/nsswitch.conf', 'passwd:         files systemd\n'],
    ['/etc/x.cnf', '# password = c0rrect-horse\n; password = c0rrect-horse\npassword =\nport = 3306000\n'],
    ['/etc/x.cnf', 'user = app # password = c0rrect-horse\npassword = # c0rrect-horse\n'],
    ['/etc/x.yaml', "password: ${instance.tags.X}\npassword: '<the password>'\npassword: {{ password }}\n"],
    ['/opt/pulsar/conf/broker.conf', 'tokenSecretKey=file:///etc/pulsar/secret.key\n'],
    ['/etc/x.ini', 'password = %(password)s\npassword = %PASSWORD%\n'],
    ['/etc/init.d/x', 'DB_PASSWORD="$PASSWORD"\npassword=$(cat /run/password)\nOLDPWD=/var/lib/x\n'],
    ['/opt/x/app.py', 'password = self.password\nconnect(password=password, user=user)\n'],
    ['/etc/x.yaml', 'bypass: everything\n'],
    ['/etc/x.env', 'DB_SECRET=orders/mysql\nDB_SECRET=arn:aws:secretsmanager:eu-west-1:1:secret:x\n'],
    ['/etc/x.env', 'TOKEN=`openssl rand -hex 16`\nTOKEN="$MACHINE_ID"\nTOKEN=/run/token1\nTOKEN=${TOKEN1}\n'],
    [
      '/etc/x.env',
      'A=https://user:password@a/\nB=https://u:$PASS1@a/\nC=https://u:<pass>@a/\nD=https://a:80/@b\n',
    ],
    ['/etc/ssl/openssl.cnf', 'secret = pass:insta\nsecret = $insta::secret\n'],
    ['/etc/init.d/x', 'systemctl --no-ask-password daemon-reload\necho "--password option is 1"\n'],
    ['/etc/x', 'the machine has a login and a password 1\nmachine a login b password ${PASSWORD}\n'],
    ['/etc/fail2ban/filter.d/mysqld-auth.conf', 'failregex = (using password: (YES|NO)\\))*\\s*$\n'],
    ['/etc/fail2ban/action.d/mynetwatchman.conf', 'curl "a?AgentPassword=$MNWPASS&AttackerIP=<ip>"\n'],
    ['/root/x.md', 'AKIAIOSFODNN7EXAMPLE\n'],
    ['/usr/lib/node_modules/npm/docs/config.md', `key="${key}"\n`],
    ['/opt/x/test_url.py', "connect('postgres://scott:tiger@localhost/test')\n"],
    ['/opt/pulsar/conf/client.conf', 'authParams=file:///opt/pulsar/conf/client.token\n'],
    ['/opt/pulsar/conf/broker.conf', 'tlsKeyStorePassword=\n\ntokenSecretKey=\nbrokerDeleteInactive=true\n'],
    ['/usr/local/orchestrator/orchestrator-sample.conf.json', '{ "MySQLTopologyPassword": "orc_client" }'],
    ['/etc/hostkeel/agent.yaml', 'secrets: { provider: aws-secrets-manager, credentials: orders/mysql }\n'],
    ['/etc/hostkeel/image.json', '{ "packages": { "orchestrator": { "version": "1:3.2.6" } } }'],
    ['/opt/x/package.json', '{ "name": "x", "version": "1" }'],
    ['/etc/shadow', 'root:*:1::::::\nadmin:!:1::::::\n'],
  ])('takes nothing else for one: %s', (path, text) => {
    expect(secretIn(path, text)).toBeUndefined();
  });

  it('finds a password in .pgpass, which has no words for it', () => {
    expect(secretIn('/var/lib/app/.pgpass', '# db\ndb:5432:*:app:c0rrect-horse\n')).toBe('a password');
    expect(secretIn('/var/lib/app/.pgpass', '# db:5432:*:app:c0rrect-horse\n')).toBeUndefined();
  });

  it('finds a password in a program only where it is written out', () => {
    expect(secretIn('/opt/x/settings.py', "PASSWORD = 'c0rrect-horse'\n")).toBe('a password');
  });
});
