/** Asks whether AppArmor or SELinux is in force. Nothing is remembered: an operator may switch either at any time. */

import { existsSync } from 'node:fs';
import { kernelSwitches, profileFiles, profileHead, type SecurityModule } from '../model/confinement.ts';
import { textOrEmpty } from './files/text.ts';

export const isInForce = (module: SecurityModule): boolean =>
  textOrEmpty(kernelSwitches[module].path) === kernelSwitches[module].on;

export const hasAppArmorProfile = (program: string): boolean => {
  const { main, disabled } = profileFiles(program);
  return isInForce('apparmor') && profileHead(textOrEmpty(main)) !== undefined && !existsSync(disabled);
};
