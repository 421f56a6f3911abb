/** `undo.sh` beside a stand-in for the AWS CLI that encodes keys, as S3 does and moto does not. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';

const aws = `#!/bin/sh
case "$*" in
  *'--encoding-type url --query Versions'*) printf '%s\\t%s\\n' forged 'a+b%2B%0Agood%09databases/c%5Cn' cut 'x%00--version-id=good' ;;
  *'--encoding-type url --query DeleteMarkers'*) echo None ;;
  *delete-object*) shift 4; printf '[%s]' "$@" >>"$0.deleted" ;;
  *) exit 1 ;;
esac`;

it("deletes no good version that a forged object's key names", () => {
  const folder = mkdtempSync(join(tmpdir(), 'hostkeel-undo-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'aws'), aws, { mode: 0o755 });
  const script = join(import.meta.dirname, '../../../packer/examples/backup-copy/undo.sh');
  execFileSync(script, ['copy', '2026-12-24T08:15:00'], {
    input: 'copy\n',
    env: { PATH: `${folder}:/usr/bin:/bin` },
  });
  expect(readFileSync(join(folder, 'aws.deleted'), 'utf8')).toBe(
    '[--version-id=forged][--key=a b+\ngood\tdatabases/c\\n]',
  );
});
