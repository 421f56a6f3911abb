/** Since when a server is seen open or closed: what was not seen is a break. */
import { expect, it } from 'vitest';
import type { JsonObject } from '../../../../src/model/json.ts';
import { trackWritability, type WritabilityBy } from '../../../../src/protocol/terms/writability.ts';

const told = (mysql: JsonObject, before: WritabilityBy, mono: number): WritabilityBy =>
  trackWritability(
    before,
    [
      ['mysql', mysql],
      ['proxy', {}],
    ],
    mono,
  );

it('counts from the first poll that shows the state', () => {
  const closed = told({ readOnly: true }, {}, 1_000);
  expect(closed).toEqual({ mysql: { open: false, since: 1_000 } });
  expect(told({ readOnly: true }, closed, 2_000)).toEqual(closed);
  expect(told({ readOnly: false }, closed, 3_000)).toEqual({ mysql: { open: true, since: 3_000 } });
});

it('counts again after a poll that did not show it', () => {
  const open = told({ readOnly: false }, {}, 1_000);
  const blind = told({ readOnly: null }, open, 2_000);
  expect(blind).toEqual({});
  expect(told({ readOnly: false }, blind, 3_000)).toEqual({ mysql: { open: true, since: 3_000 } });
});
