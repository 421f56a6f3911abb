/** This machine's share for the job that runs in this process. */
import { linuxMachine } from '../../host/machine/linux.ts';
import { type HostUse, type TransferShare, transferShare } from '../../model/transfer.ts';

export const shareHere = async (use: HostUse): Promise<TransferShare> =>
  transferShare(await linuxMachine('/').facts(undefined), use);
