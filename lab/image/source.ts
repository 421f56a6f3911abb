/** What a bake begins with: a Debian host with SSH and a boot loader's files, the agent or none, and a repository that has what the images list. */
import {
  baseImage,
  type Distribution,
  distributions,
  type Image,
  packageFiles,
  withPackage,
  withPackages,
  withRepository,
} from '../bed/index.ts';
import { buildOrchestratorDeb, orchestratorNeeds } from '../orchestrator/index.ts';

/** As Debian's own images have it. */
const admin = `
useradd --create-home --shell /bin/bash admin
echo 'admin ALL=(ALL) NOPASSWD:ALL' > /etc/sudoers.d/90-cloud-init-users`;

/**
 * Debian's images run grub-install for both platforms, which copies modules and their lists to where no package owns them.
 * It needs a disk; grub-mknetdir makes the same copies without one.
 */
const grub = ['grub2-common', 'grub-pc-bin', 'grub-efi-amd64-bin'];
const bootLoader = `
grub-mknetdir --net-directory=/ --subdir=boot/grub`;

/** Of Debian's image for EC2. needrestart is Ubuntu's default, and common on Debian. */
const cloud = ['cloud-init', 'cloud-guest-utils', 'unattended-upgrades', 'needrestart'];

/** cloud-init reads its instance from this file and asks no metadata service. The bed has set up names, network and disk. */
const noCloud = `
cat > /etc/cloud/cloud.cfg.d/99_bed.cfg <<END
datasource_list: [NoCloud]
datasource: { NoCloud: { meta-data: { instance-id: bed }, user-data: "#cloud-config\\n{}" } }
system_info: { default_user: { name: admin } }
network: { config: disabled }
preserve_hostname: true
apt: { preserve_sources_list: true }
growpart: { mode: "off" }
resize_rootfs: false
locale: false
ssh_genkeytypes: [ed25519]
END`;

const reachable = async (distribution: Distribution = 'debian-12'): Promise<Image> => {
  const base = await baseImage(distribution);
  const packages = ['openssh-server', 'sudo', ...grub];
  return distribution === 'debian-12'
    ? withPackages(base, 'ssh', packages, admin + bootLoader)
    : withPackages(base, 'cloud', [...packages, ...cloud], admin + bootLoader + noCloud);
};

/** For the image of MySQL and Orchestrator. `deb`: the agent's package, as `withPackage` takes it. */
export const sourceImage = async (distribution?: Distribution, deb?: string): Promise<Image> => {
  const image = await reachable(distribution);
  const debs = [
    ...(await packageFiles(image, [
      'mariadb-server',
      'mariadb-backup',
      'haproxy',
      'nftables',
      'prometheus-mysqld-exporter',
      ...orchestratorNeeds,
    ])),
    await buildOrchestratorDeb(),
  ];
  return withRepository(await withPackage(image, deb), debs);
};

/** For that of Pulsar; `tools`: further Debian packages that its hosts shall have. */
export const javaSourceImage = async (
  tools: readonly string[] = [],
  distribution: Distribution = 'debian-12',
  deb?: string,
): Promise<Image> => {
  const bare = await reachable(distribution);
  const image = tools.length === 0 ? bare : await withPackages(bare, 'tools', tools);
  return withRepository(
    await withPackage(image, deb),
    await packageFiles(image, [distributions[distribution].java, 'nftables']),
  );
};

/** For that of the agent alone, whose package has to be given to Packer: as a cloud's own images are. */
export const bareSourceImage = async (): Promise<Image> => withRepository(await reachable(), []);

export const postgresqlSourceImage = async (deb?: string): Promise<Image> => {
  const image = await reachable('debian-13');
  const debs = await packageFiles(image, [
    'postgresql-17',
    'pgbackrest',
    'haproxy',
    'pgbouncer',
    'nftables',
    'locales-all',
    'prometheus-postgres-exporter',
  ]);
  return withRepository(await withPackage(image, deb), debs);
};
