/** An account without a default VPC can make an image only in a subnet that it names. */
import { globSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, it } from 'vitest';

it('lets every Packer template that launches an instance take a subnet', () => {
  const folders = Map.groupBy(globSync(`${import.meta.dirname}/../../../packer/**/*.pkr.hcl`), (file) =>
    dirname(file),
  );
  const templates = [...folders.values()]
    .map((files) => files.map((file) => readFileSync(file, 'utf8')).join('\n'))
    .filter((text) => /^source "amazon-ebs"/m.test(text));
  expect(templates.length).toBeGreaterThan(0);
  for (const text of templates) {
    expect(text).toMatch(/^variable "subnet_id"/m);
    expect(text).toMatch(/^ +subnet_id += var\.subnet_id$/m);
  }
});
