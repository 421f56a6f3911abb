/** What agents publish about Pulsar's services, besides ZooKeeper's state and their TLS and tokens. Pure. */
import { field } from '../../model/fields.ts';
import { declareReport } from '../../model/report.ts';
export const bookieReport = declareReport('A bookie', {
  bookie: field.text('the id in its cookie'),
  holds: field.boolean('one of its volumes has a cookie; absent while they cannot be read'),
  doubt: field.flag('its copies may be damaged, and do not count'),
  stalled: field.flag('it has rewritten all the damaged copies that it can for now, and some are left'),
  unmendable: field.list('the first 100 of its ledgers with an entry that no bookie has any more'),
});

export const proxyReport = declareReport("Pulsar's proxy", {
  port: field.number('its plain port, if that is open'),
  tlsPort: field.number('its TLS port, if that is open'),
  runs: field.boolean('its unit is active'),
});

export const clientReport = declareReport("Pulsar's clients", {
  brokers: field.number('how many brokers their configuration names'),
});

export const releaseReport = declareReport("A server of Pulsar's distribution", {
  release: field.text(
    "the archive's SHA-256, or `image`, once it runs the wanted distribution and has served",
  ),
});
