/** nftables through its own library. A transaction takes a third of a millisecond, where a start of `nft` takes 17. */
import { dlopen, toString as textAt } from 'node:ffi';
import { errno, libc } from '../native/libc.ts';
import type { Nftables } from './port.ts';

const signatures = {
  nft_ctx_new: { arguments: ['u32'], return: 'pointer' },
  nft_ctx_output_set_flags: { arguments: ['pointer', 'u32'], return: 'void' },
  nft_ctx_buffer_output: { arguments: ['pointer'], return: 'i32' },
  nft_ctx_buffer_error: { arguments: ['pointer'], return: 'i32' },
  nft_ctx_get_output_buffer: { arguments: ['pointer'], return: 'pointer' },
  nft_ctx_get_error_buffer: { arguments: ['pointer'], return: 'pointer' },
  nft_run_cmd_from_buffer: { arguments: ['pointer', 'string'], return: 'i32' },
} as const;

const NFT_CTX_OUTPUT_JSON = 1 << 4;
const AF_NETLINK = 16;
const SOCK_RAW = 3;
const NETLINK_NETFILTER = 12;

/** The library ends the whole process if it gets no such socket. */
const requireNetlink = (): void => {
  const fd = libc().socket(AF_NETLINK, SOCK_RAW, NETLINK_NETFILTER);
  if (fd < 0) throw new Error(`nftables: no socket to the kernel (errno ${errno()})`);
  libc().close(fd);
};

const open = () => {
  const { lib, functions } = dlopen('libnftables.so.1', signatures);
  requireNetlink();
  const context = functions.nft_ctx_new(0);
  functions.nft_ctx_output_set_flags(context, NFT_CTX_OUTPUT_JSON);
  functions.nft_ctx_buffer_output(context);
  functions.nft_ctx_buffer_error(context);
  return { lib, functions, context };
};

/** A process without CAP_NET_ADMIN never gains it, and the library would write a line to stderr at each further attempt. */
const lacksRight = /cache initialization failed: Operation not permitted/;

/** Loads the library at the first use, and again after each failure to load it. */
export const libnftables = (): Nftables => {
  let opened: ReturnType<typeof open> | undefined;
  let refusal: Error | undefined;
  return {
    run(commands) {
      if (refusal !== undefined) throw refusal;
      opened ??= open();
      const { functions, context } = opened;
      const code = functions.nft_run_cmd_from_buffer(context, commands);
      // Reading a buffer empties it, but leaves its old text in place until the next is written.
      const output = textAt(functions.nft_ctx_get_output_buffer(context)) ?? '';
      const error = textAt(functions.nft_ctx_get_error_buffer(context)) ?? '';
      if (code === 0) return commands.startsWith('list ') ? JSON.parse(output).nftables : [];
      const failure = new Error(`nftables: ${error.split('\n')[0]}`);
      if (lacksRight.test(failure.message)) refusal = failure;
      throw failure;
    },
  };
};
