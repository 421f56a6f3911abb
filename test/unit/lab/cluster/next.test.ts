import { describe, expect, it } from 'vitest';
import { nextSources } from '../../../../lab/cluster/next.ts';

/** The clusters of mixed versions are built from these edits an hour into a whole run: what is stale shows here. */
describe('the next version of the agent', () => {
  it('writes and tells a field more', () => {
    const sources = nextSources('adds a field');
    expect(sources.get('daemon/status/own-status')).toContain("added: { by: 'next' }");
    expect(sources.get('protocol/record/entries')).toContain("added: 'next'");
  });

  it('writes raised formats, and reads the present ones as well', () => {
    const sources = nextSources('raises the formats');
    expect(sources.get('daemon/status/own-status')).toContain('v: 2,');
    expect(sources.get('protocol/record/entries')).toContain('v: 2 }');
    expect(sources.get('providers/peers/status')).toContain('oneOf(1, 2)');
    expect(sources.get('protocol/record/shapes')).toContain('z.literal([1, 2])');
  });
});
