/** Puts one file on many hosts. Its parts are collected aside, and the target changes in one rename when the digest is right. */
import { open } from 'node:fs/promises';
import { posix } from 'node:path';
import { batches } from '../../lib/batches.ts';
import { sha256 as digestOf } from '../../lib/sha256.ts';
import type { Fleet } from '../port.ts';
import { allEnded, type Miss, persist, spool } from '../remote/dispatch.ts';
import { quoted } from '../text.ts';
import { type Carrier, carrierFor, commandBytes, partsAtOnce } from './carrier.ts';
import type { Advance } from './download.ts';

export interface Upload {
  readonly file: string;
  readonly bytes: number;
  readonly sha256: string;
  /** Absolute, on the hosts. */
  readonly target: string;
  /** The file's name if the target turns out to be a directory. Absent: missing directories above the target are made. */
  readonly nameInside?: string | undefined;
  /** Octal. For a new file; one that exists keeps its mode. */
  readonly newMode: string;
  readonly mode?: string | undefined;
  /** `USER` or `USER:GROUP`. Default: that of the file that exists, or root. */
  readonly owner?: string | undefined;
}

/** `unchanged`: the host had these bytes already. */
export type Uploaded = 'written' | 'unchanged' | Miss;

/** Sets `dir` and `name`, and `same` if the content is there. One lock orders the pushes of a host. */
const locate = ({ target, nameInside, bytes, sha256 }: Upload): string => `exec 9>${spool}/push.lock
flock 9
dir=${quoted(posix.dirname(target))} name=${quoted(posix.basename(target))}
${
  nameInside === undefined
    ? '(umask 022; mkdir -p "$dir")'
    : `if [ -d "$dir/$name" ]; then dir=$dir/$name name=${quoted(nameInside)}; fi`
}
[ -d "$dir" ] || fail "there is no directory $dir; end the target with a slash to have directories made"
[ ! -L "$dir/$name" ] || fail "$dir/$name is a symbolic link; name the file that it leads to"
[ -f "$dir/$name" ] || [ ! -e "$dir/$name" ] || fail "$dir/$name is not a regular file"
same=
if [ -f "$dir/$name" ] && [ "$(wc -c <"$dir/$name")" = ${bytes} ] && [ "$(digest <"$dir/$name")" = ${sha256} ]; then same=yes; fi`;

/** A part has its name only when it is whole and on the disk. */
const storePart = (
  folder: string,
  number: number,
  source: string,
  bytes: Buffer,
): string => `trap 'rm -f ${spool}/part.$$' EXIT
${source} >part.$$
[ "$(digest <part.$$)" = ${digestOf(bytes)} ] || { echo 'a part arrived damaged' >&2; exit 75; }
sync part.$$
(flock 8; mkdir -p ${folder}; mv part.$$ ${folder}/${number}) 8>push.lock`;

/**
 * The file is put together in a directory of root's beside the target, where no other user can swap it for a link. Only a kill leaves
 * the parts behind: after a full disk they must go. `cp` brings the old file's ACL along, without which its mask would become the
 * rights of the group.
 */
const finish = (upload: Upload, folder: string, parts: number): string => `${locate(upload)}
owner=0:0 mode=${upload.newMode}
if [ -f "$dir/$name" ]; then owner=$(stat -c %u:%g "$dir/$name") mode=$(stat -c %a "$dir/$name"); fi
${upload.owner === undefined ? '' : `owner=${quoted(upload.owner.includes(':') ? upload.owner : `${upload.owner}:`)}`}
${upload.mode === undefined ? '' : `mode=${upload.mode}`}
aside=$dir/.hostkeel-push
rm -rf "$aside"
mkdir -m 700 "$aside"
trap 'rm -rf "$aside" ${folder}' EXIT
cd -P "$aside"
[ -O . ] && [ "$(stat -c %a . | tail -c 3)" = 00 ] || fail "somebody else has taken $aside"
if [ -n "$same" ]; then
  : >file; chown -- "$owner" file; chmod "$mode" file
  if [ "$(stat -c '%u %g %a' file)" = "$(stat -c '%u %g %a' "../$name")" ]; then printf unchanged; exit; fi
  cat "../$name" >file
else
  for n in $(seq 0 ${parts - 1}); do [ ! -e ${folder}/$n ] || cat ${folder}/$n; done >file
fi
if [ "$(digest <file)" != ${upload.sha256} ]; then printf again; exit; fi
chown -- "$owner" file
[ ! -f "../$name" ] || cp --attributes-only --preserve=mode "../$name" file
chmod "$mode" file
sync file
mv -fT file "../$name"
sync ..
printf written`;

const readPart = async (file: string, offset: number, length: number): Promise<Buffer> => {
  await using handle = await open(file);
  const { buffer, bytesRead } = await handle.read(Buffer.allocUnsafe(length), 0, length, offset);
  return buffer.subarray(0, bytesRead);
};

const order = (script: string) => ({ script, seconds: 3_600, comment: 'hostkeel: push a file' });

interface Attempt {
  readonly fleet: Fleet;
  readonly upload: Upload;
  readonly carrier: Carrier;
  readonly folder: string;
  readonly parts: number;
  readonly advance: Advance;
  readonly results: Map<string, Uploaded | 'again'>;
}

/** Asks each host which parts it has from an earlier attempt, and sends it the others. */
const sendParts = async (
  { fleet, upload, carrier, folder, parts, advance, results }: Attempt,
  ids: readonly string[],
) => {
  const present = new Map<string, ReadonlySet<string> | 'all'>();
  const ask = `${locate(upload)}\nif [ -n "$same" ]; then printf all; else ls ${folder} 2>/dev/null | head -n 3000; fi`;
  await persist(fleet, ids, order(ask), (id, reply) => {
    if (reply.kind !== 'replied') results.set(id, reply);
    else present.set(id, reply.text === 'all' ? 'all' : new Set(reply.text.split('\n')));
  });
  const sendPart = async (number: number): Promise<void> => {
    const length = Math.min(carrier.pushBytes, upload.bytes - number * carrier.pushBytes);
    const living = [...present].filter(([id]) => !results.has(id));
    const due = living.filter(([, has]) => has !== 'all' && !has.has(String(number))).map(([id]) => id);
    advance(length * (living.length - due.length), true);
    if (due.length === 0) return;
    const bytes = await readPart(upload.file, number * carrier.pushBytes, length);
    await carrier.offer(bytes, (source) =>
      persist(
        fleet,
        due,
        { ...order(storePart(folder, number, source, bytes)), seconds: 300 },
        (id, reply) => (reply.kind === 'replied' ? advance(length) : void results.set(id, reply)),
      ),
    );
  };
  const numbers = Array.from({ length: parts }, (_, n) => n);
  for (const round of batches(numbers, partsAtOnce)) await allEnded(round.map(sendPart));
};

const attempt = async (one: Attempt, ids: readonly string[]): Promise<void> => {
  const { fleet, upload, carrier, folder, parts, advance, results } = one;
  const end = (before: string): Promise<void> =>
    persist(
      fleet,
      ids.filter((id) => !results.has(id)),
      order(`${before}\n${finish(upload, folder, parts)}`),
      (id, reply) => {
        if (reply.kind !== 'replied') results.set(id, reply);
        else results.set(id, reply.text === 'written' || reply.text === 'unchanged' ? reply.text : 'again');
      },
    );
  if (upload.bytes > commandBytes) {
    await sendParts(one, ids);
    return end('');
  }
  // A small file takes one command in all.
  const bytes = await readPart(upload.file, 0, upload.bytes);
  await carrier.offer(bytes, (source) => end(storePart(folder, 0, source, bytes)));
  advance(upload.bytes * ids.length);
};

const changed: Miss = {
  kind: 'failed',
  because: 'checksum mismatch: the local file changed while it was sent',
};

export const upload = async (
  fleet: Fleet,
  ids: readonly string[],
  what: Upload,
  advance: Advance,
): Promise<ReadonlyMap<string, Uploaded>> => {
  const carrier = carrierFor(fleet, what.bytes);
  const folder = `${spool}/push-${digestOf(JSON.stringify([what.sha256, what.target, carrier.pushBytes])).slice(0, 32)}`;
  const parts = Math.max(1, Math.ceil(what.bytes / carrier.pushBytes));
  const results: Attempt['results'] = new Map();
  const one = { fleet, upload: what, carrier, folder, parts, advance, results };
  await attempt(one, ids);
  // Another push of the same file may have cleared the parts away.
  const again = ids.filter((id) => results.get(id) === 'again');
  for (const id of again) results.delete(id);
  if (again.length > 0) await attempt({ ...one, advance: () => undefined }, again);
  return new Map([...results].map(([id, result]) => [id, result === 'again' ? changed : result]));
};
