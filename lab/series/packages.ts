/**
 * Other series of the servers as packages for Debian 12, as their makers' repositories offer them. The programs were built for
 * other systems, so they are linked to those systems' libraries, which hosts have under /opt.
 */
import { join } from 'node:path';
import { ensurePackages } from '../apt.ts';
import { baseImage, cached, packageFiles } from '../bed/index.ts';
import { must } from '../bed/run.ts';
import { digestOf } from '../orchestrator/digest.ts';
import { condaMysql, type MysqlRelease } from './conda.ts';

/** In a layer: its packages are in /srv/series/NAME, which apt knows, and their libraries in /opt/series/NAME. */
const start = `
repo=$PWD/srv/series/$name; libraries=/opt/series/$name
mkdir -p "$repo" ".$libraries" etc/apt/sources.list.d
pack() { dpkg-deb --root-owner-group -Znone --build "$1" "$repo" >/dev/null; rm -r "$1"; }
# Copies the libraries under $1 that a loader has listed.
keep() { awk -v top="$1" 'index($3, top) == 1 { print $3 }' | xargs -r cp -Lu -t ".$libraries"; }`;

const finish = `
(cd "$repo"; apt-ftparchive packages . >Packages)
echo "deb [trusted=yes] file:/srv/series/$name ./" >"etc/apt/sources.list.d/$name.list"`;

const layer = (name: string, body: string, given: readonly string[], digest = ''): Promise<string> => {
  const script = `name=${name}${start}${body}${finish}`;
  return cached({
    name: `series-${name}`,
    inputs: { script, given, digest },
    build: async (cwd) => {
      await ensurePackages(['patchelf']);
      await must(['sh', '-ec', script, 'sh', ...given], { cwd, timeoutMs: 900_000 }, `packaging ${name}`);
    },
  });
};

/** The scripts, units and option files stay Debian 13's own. */
const backport = `
system=$PWD/system; mkdir -p system/usr/lib; cp -a "$1/usr/lib/x86_64-linux-gnu" system/usr/lib; shift
from=$system/usr/lib/x86_64-linux-gnu; loader=ld-linux-x86-64.so.2
for deb; do case \${deb##*/} in *perl*) ;; lib*) dpkg-deb -x "$deb" system ;; esac; done
cp -L "$from/$loader" ".$libraries"
for deb; do
  case \${deb##*/} in mariadb-*) ;; *) continue ;; esac
  dpkg-deb -R "$deb" tree
  for program in $(find tree -type f -path '*bin/*'); do
    patchelf --print-interpreter "$program" >/dev/null 2>&1 || continue
    "$from/$loader" --library-path "$from" --list "$program" | keep "$from"
    patchelf --set-interpreter "$libraries/$loader" --force-rpath --set-rpath "$libraries" "$program"
  done
  sed -Ei '/^Depends:/ s/, (lib|zlib)[^,]*\\([^,]*//g' tree/DEBIAN/control
  rm tree/DEBIAN/md5sums
  pack tree
done
rm -r system`;

const mariadb = ['mariadb-server', 'mariadb-backup'];

export const mariadbLayer = async (series: '10.11' | '11.8'): Promise<string> => {
  const name = `mariadb-${series}`;
  const base = await baseImage(series === '11.8' ? 'debian-13' : 'debian-12');
  const debs = await packageFiles(base, mariadb);
  if (series === '11.8') return layer(name, backport, [...base.layers, ...debs]);
  const own = debs.filter((deb) => /\/mariadb-[^/]*$/.test(deb));
  return layer(name, '\ncp "$@" "$repo"', own);
};

const percona = join(import.meta.dirname, '../percona/server');

/** conda-forge's build looks for plugins in lib/plugin, and its clients for the socket in /tmp. */
const likePercona = `
prefix=$1; version=$3-1+standin
put() {
  to=$1; shift; mkdir -p "$to"
  for program; do
    cp "$prefix/bin/$program" "$to"; ldd "$prefix/bin/$program" | keep "$prefix"
    patchelf --force-rpath --set-rpath "$libraries" "$to/$program"
  done
}
cp -r "$2" server; mkdir -p server/usr/lib/mysql server/usr/share client/DEBIAN
put server/usr/sbin mysqld
put server/usr/bin mysqlbinlog my_print_defaults
put client/usr/bin mysql mysqladmin mysqldump
cp -r "$prefix/lib/plugin" server/usr/lib/mysql; ln -s mysql/plugin server/usr/lib/plugin
cp -r "$prefix/share/mysql" server/usr/share
printf '[client]\\nsocket = /var/run/mysqld/mysqld.sock\\n' >>server/etc/mysql/mysql.conf.d/mysqld.cnf
printf '#!/bin/sh\\ndeb-systemd-invoke stop mysql.service || true\\n' >server/DEBIAN/prerm; chmod +x server/DEBIAN/prerm
sed -i "s/^Version: .*/Source: percona-server\\nVersion: $version/" server/DEBIAN/control
sed 's/^Package: .*/Package: percona-server-client/; /^Provides:/d' server/DEBIAN/control >client/DEBIAN/control
sed -i "s/^Depends: .*/&, percona-server-client (= $version)/" server/DEBIAN/control
chmod -R go-w,a+rX server client
pack server; pack client`;

export const mysqlLayer = async (release: MysqlRelease): Promise<string> =>
  layer(
    `mysql-${release}`,
    likePercona,
    [await condaMysql(release), percona, release],
    await digestOf(percona),
  );
