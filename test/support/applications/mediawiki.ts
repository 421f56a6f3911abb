/** Debian 12's MediaWiki under Apache, on MariaDB. An entry is a line that a writer appends to a page of its own. */
import { baseImage, type Host, type Image, withAgent, withPackages } from '../../../lab/bed/index.ts';
import { type Application, request } from './application.ts';

export interface MediaWiki extends Application {
  /** Changes its configuration, which PHP reads again by itself. */
  pointAt(address: string): Promise<void>;
}

const password = 'S3cret-wiki-5b19';

/** For the server's administrator. */
export const wikiDatabase = `CREATE DATABASE wiki; CREATE USER wiki IDENTIFIED BY '${password}'; GRANT ALL ON wiki.* TO wiki`;

const api = 'http://127.0.0.1/mediawiki/api.php';
const configuration = '/etc/mediawiki/LocalSettings.php';

/** With the agent, and the package of a router. */
export const mediaWikiImage = async (): Promise<Image> =>
  withAgent(
    await withPackages(
      await baseImage(),
      'mediawiki',
      ['mediawiki', 'apache2', 'libapache2-mod-php', 'php-mysql', 'php-apcu', 'curl', 'haproxy'],
      'systemctl disable haproxy',
    ),
  );

interface Answer {
  readonly error?: { readonly code: string; readonly info: string };
  readonly edit?: { readonly result: string };
  readonly query?: { readonly pages: readonly { readonly revisions: readonly { content: string }[] }[] };
}

/** The API reports its errors with the status 200. */
const call = async (host: Host, parameters: Readonly<Record<string, string>>): Promise<Answer> => {
  const form = new URLSearchParams({ ...parameters, format: 'json', formatversion: '2' });
  const answer = await request<Answer>(host, api, '--data', form.toString());
  if (answer.error !== undefined) throw new Error(`${answer.error.code}: ${answer.error.info}`);
  return answer;
};

const anonymousToken = '+\\';

/** For a host of `mediaWikiImage` that runs, and a server that has `wikiDatabase`. */
export const installMediaWiki = async (host: Host, address: string): Promise<MediaWiki> => {
  await host.run([
    ...['php', '/usr/share/mediawiki/maintenance/install.php', '--confpath=/etc/mediawiki'],
    ...[`--dbserver=${address}`, '--dbname=wiki', '--dbuser=wiki', `--dbpass=${password}`],
    ...['--server=http://127.0.0.1', '--scriptpath=/mediawiki', `--pass=${password}`, 'Orders', 'Ann'],
  ]);
  const settings = `${await host.readFile(configuration)}\n$wgRateLimits = [];\n`;
  await host.writeFile(configuration, settings);
  return {
    write: async (entry, writer) => {
      const change = { title: `Ledger ${writer}`, appendtext: `\n${entry}`, token: anonymousToken };
      const { edit } = await call(host, { action: 'edit', ...change });
      if (edit?.result !== 'Success') throw new Error(`the edit ended with ${JSON.stringify(edit)}`);
    },
    read: async () => {
      const pages = { generator: 'allpages', gapprefix: 'Ledger' };
      const { query } = await call(host, { action: 'query', ...pages, prop: 'revisions', rvprop: 'content' });
      const texts = (query?.pages ?? []).flatMap(({ revisions }) => revisions.map(({ content }) => content));
      return texts.flatMap((text) => text.trim().split('\n'));
    },
    pointAt: (to) => host.writeFile(configuration, settings.replace(/(?<=^\$wgDBserver = ).*/m, `"${to}";`)),
  };
};
