/** What root asks of a rebuild arrives as it was said; nothing is begun by a question. */
import { expect, it } from 'vitest';
import { controlRoutes, localRoutes } from '../../../../src/daemon/http/routes.ts';
import { callRoute, controlSample, viewSample } from '../../../support/builders/view.ts';

it.each([
  ['/rebuild', '', 'rebuild', '{"discards":false,"anyway":false} plan'],
  ['/rebuild', 'go=yes&discard=yes', 'rebuild', '{"discards":true,"anyway":false} go'],
  ['/rebuild', 'go=1&anyway=yes', 'rebuild', '{"discards":false,"anyway":true} plan'],
  ['/rebuild-forget', 'go=yes', 'rebuild-forget', '{"discards":false,"anyway":false} go'],
])('%s?%s', async (path, query, call, said) => {
  const control = controlSample();
  const { post = {} } = controlRoutes(viewSample(), control);
  const answer = await callRoute({ get: {}, post }, path, query);
  expect(JSON.parse(answer.body)).toMatchObject({ schema: 'hostkeel/rebuild/1' });
  expect(control.calls).toEqual([[call, said]]);
});

it('is root’s alone', () => {
  expect(Object.keys(localRoutes(viewSample()).get)).not.toContain('/rebuild');
});
