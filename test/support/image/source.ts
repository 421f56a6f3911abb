/** What a bake begins with: a Debian host with SSH and a boot loader's files, the agent or none, and a repository that has what the images list. */
import {
  baseImage,
  type Image,
  packageFiles,
  withAgent,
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

const reachable = async (): Promise<Image> =>
  withPackages(await baseImage(), 'ssh', ['openssh-server', 'sudo', ...grub], admin + bootLoader);

/** For the image of MySQL and Orchestrator. */
export const sourceImage = async (): Promise<Image> => {
  const image = await reachable();
  const debs = [
    ...(await packageFiles(image, ['mariadb-server', 'mariadb-backup', ...orchestratorNeeds])),
    await buildOrchestratorDeb(),
  ];
  return withRepository(await withAgent(image), debs);
};

/** For that of Pulsar; `tools`: further Debian packages that its hosts shall have. */
export const javaSourceImage = async (tools: readonly string[] = []): Promise<Image> => {
  const bare = await reachable();
  const image = tools.length === 0 ? bare : await withPackages(bare, 'tools', tools);
  return withRepository(await withAgent(image), await packageFiles(image, ['openjdk-17-jre-headless']));
};

/** For that of the agent alone, whose package has to be given to Packer: as a cloud's own images are. */
export const bareSourceImage = async (): Promise<Image> => withRepository(await reachable(), []);
