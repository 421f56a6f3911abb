/** A start page, followed from its first command to its last on hosts that boot from Terraform's user data. */
import { afterAll, beforeAll, expect } from 'vitest';
import { type Bed, createBed, type Image } from '../../../lab/bed/index.ts';
import { stepsOfPage } from '../../../lab/trial/page.ts';
import { inventory } from './account.ts';
import { follow } from './follow.ts';
import { type Reader, startReader } from './reader.ts';

/** For the top of a test file. */
export const beginPage = (page: string, image: () => Promise<Image>, memoryMb?: number) => {
  const left = stepsOfPage(page).map(({ title }) => title);
  let bed: Bed;
  let reader: Reader;
  let empty: readonly string[];
  beforeAll(async () => {
    bed = await createBed({ name: page.replace('/', '-'), image: await image() });
    reader = await startReader(bed, memoryMb);
    empty = await inventory(reader);
    // A bed's volumes are files.
    await reader.type('export TF_VAR_data_gb=20');
  }, 1_800_000);
  afterAll(async () => {
    await reader?.stop();
    await bed?.down();
  }, 240_000);

  /** Types all sections up to the one whose title begins so. Returns what that one has printed. */
  const followTo = async (beginning: string, input = ''): Promise<string> => {
    let said = '';
    for (const title of left.splice(0, left.findIndex((one) => one.startsWith(beginning)) + 1)) {
      said = await follow(reader, page, title, input);
      console.log(`== ${title}\n${said.slice(-3_000)}`);
    }
    return said;
  };

  const expectNothingLeft = async (): Promise<void> => {
    expect(left).toEqual([]);
    expect(await inventory(reader)).toEqual(empty);
    expect(bed.hosts).toEqual([]);
    await reader.aws.assertNoUnknownActions();
  };

  return {
    followTo,
    expectNothingLeft,
    hosts: () => bed.hosts,
    type: (commands: string) => reader.type(commands),
  };
};
