import { expect, it } from 'vitest';
import { checkLogins } from '../../../src/upgrade/logins.ts';

it('holds an upgrade while the new server locks an account out, and names it', async () => {
  await expect(checkLogins(async () => [{ account: "'shop'@'%'" }])).rejects.toThrow("log in: 'shop'@'%'");
  await expect(checkLogins(async () => [])).resolves.toBeUndefined();
});
