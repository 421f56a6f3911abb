/** The services in memory keep the same promises. */
import { FakeLines } from '../../support/fakes/lines.ts';
import { linesSuite, packet } from './suite.ts';

const echo = (line: string): string => {
  if (line === 'long') return 'x'.repeat(2_000);
  return line === 'empty' ? '' : `you said ${line}`;
};

linesSuite('fake', async () => {
  const place = (number: number) => ({ host: `10.0.0.${number}`, port: 2181 });
  const lines = new FakeLines()
    .on('10.0.0.1:2181', { says: echo })
    .on('10.0.0.3:2181', 'unconnected')
    .on('10.0.0.4:2181', 'silent')
    .on('10.0.0.5:2181', 'drip')
    .on('10.0.0.6:2181', 'dropping')
    .on('10.0.0.7:2181', { says: () => packet, stays: true })
    .on('10.0.0.8:2181', { says: () => packet + packet, stays: true });
  const at = {
    echo: place(1),
    refused: place(2),
    full: place(3),
    silent: place(4),
    drip: place(5),
    dropping: place(6),
    staying: place(7),
    talking: place(8),
  };
  return { lines, at, stop: async () => {} };
});
