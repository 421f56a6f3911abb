/** The decisions about TLS that real servers do not show: defaults, silent and older members, Orchestrator, and expiry. */
import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../../../src/model/json.ts';
import type { PeerAnswer } from '../../../../src/model/peer.ts';
import { known } from '../../../../src/model/reading.ts';
import type { Origin } from '../../../../src/model/roles.ts';
import { optionsSchema } from '../../../../src/services/mysql/options.ts';
import { untilCertificate, untilLostCertificate } from '../../../../src/services/mysql/tls/desired.ts';
import { tlsModeIn, tlsProblems } from '../../../../src/services/mysql/tls/mode.ts';
import type {
  MemberCertificate,
  ObservedTls,
  WrittenTls,
} from '../../../../src/services/mysql/tls/observed.ts';
import { tlsStateOf } from '../../../../src/services/mysql/tls/state.ts';
import { tlsVerdicts } from '../../../../src/services/mysql/tls/verdict.ts';
import { secretFor } from '../../../../src/tls/keys.ts';
import * as by from '../../../support/builders/mysql.ts';

const day = 86_400_000;
const input = (options: JsonObject = {}) => ({
  service: 'mysql',
  options: optionsSchema.parse(options),
  config: by.config(),
});
const formed = (origin?: Origin, peers: readonly PeerAnswer[] = []) => {
  const record = by.record({
    writers: [by.writerEntry(1, 'i-2', origin && { origin })],
    opened: [by.openedEntry(1)],
  });
  return by.facts('i-1', { roles: known(record, by.now), peers });
};

describe('the mode', () => {
  const fresh = { defaults: 3, adopted: false };

  it.each<[JsonObject, Origin | undefined, string]>([
    [{}, fresh, 'on'],
    [{}, { ...fresh, defaults: 2 }, 'off'],
    [{}, { ...fresh, adopted: true }, 'off'],
    [{}, { ...fresh, adopted: true, hadNoCertificate: true }, 'on'],
    [{ tls: {} }, undefined, 'on'],
    [{ settings: { 'loose-ssl-cert': '/c.pem' } }, fresh, 'off'],
    [{ settings: { 'require-secure-transport': 'ON' } }, fresh, 'require'],
  ])('of %j with the origin %j is %s', (options, origin, mode) => {
    expect(tlsModeIn(input(options).options, formed(origin))).toBe(mode);
  });

  it('is not taken from an empty record by a server that has had a role', () => {
    const facts = by.facts('i-1', { roles: known(by.record(), by.now) });
    expect([false, true].map((isMember) => tlsModeIn(input().options, facts, isMember))).toEqual([
      'on',
      undefined,
    ]);
  });

  it('excludes a certificate in settings', () => {
    expect(tlsProblems(input({ tls: 'on', settings: { ssl_key: '/k' } }).options)).toEqual([
      expect.stringMatching(/^settings.ssl_key: .*tls.certificates/),
    ]);
  });
});

const authority = (id: string) => ({ id, pem: id, isOwn: true });
const certificate = (id: string): MemberCertificate => ({
  id,
  chain: id,
  key: secretFor('key', id),
  valid: [0, 360 * day],
  role: undefined,
  isNamed: true,
  isClient: true,
});
const material = (id: string) => ({ authorities: [authority(id)], certificates: [certificate(id)] });

const member = (id: string, more: JsonObject = {}, sqlClient?: JsonObject): PeerAnswer => {
  const serverTls = {
    verifies: 'identity',
    trusts: ['a', 'b'],
    serves: ['a'],
    unnamed: false,
    requires: false,
    leaves: false,
    ...more,
  };
  return by.peer(id, {}, { serverTls, ...(sqlClient && { sqlClient }) });
};

const stateOf = (
  peers: readonly PeerAnswer[],
  tls: Partial<ObservedTls> = {},
  files: Partial<WrittenTls> = {},
) => {
  const written: WrittenTls = {
    authorities: ['a', 'b'].map(authority),
    certificate: certificate('a'),
    verifies: 'identity',
    offers: true,
    requires: false,
    ...files,
  };
  return tlsStateOf(input(), formed(undefined, peers), {
    ...by.observed(),
    server: known(by.server('i-1', { networking: true, offersTls: true }), by.now),
    tls: { mode: 'require', ...material('a'), written, ...tls },
  });
};

describe('a member', () => {
  const primary = member('i-2');
  const nobody = [by.silent('i-2'), by.silent('i-3')];

  it.each([
    ['is ready', member('i-3'), true],
    ['is silent', by.silent('i-3'), false],
    ['reports no TLS', by.peer('i-3'), false],
    ['replicates in the clear', member('i-3', { replicates: 'none' }), false],
    ['has a plain Orchestrator', member('i-3', {}, { verifies: 'none', trusts: [] }), false],
  ])('decides on require when another %s', (_, other, requires) => {
    expect(stateOf([primary, other])?.plan.requires).toBe(requires);
  });

  it('undoes nothing while the others are silent', () => {
    expect(stateOf(nobody, material('b'), { requires: true })).toMatchObject({
      own: { verifies: 'identity' },
      plan: { requires: true, certificate: { id: 'a' }, authorities: [{ id: 'a' }, { id: 'b' }] },
    });
    expect(stateOf(nobody, { mode: 'off' }, { verifies: 'none' })?.plan.offers).toBe(true);
  });

  it('takes a new authority only when every Orchestrator trusts it', () => {
    const chosen = (trusts: string[]) =>
      stateOf([primary, member('i-3', {}, { verifies: 'identity', trusts })], material('b'))?.plan.certificate
        ?.id;
    expect([chosen(['a']), chosen(['a', 'b'])]).toEqual(['a', 'b']);
  });

  it('stays off the network only if it has no certificate at all', () => {
    const lacking = { authorities: [], certificates: [], problem: { because: 'no key', remedy: 'add it' } };
    expect(untilCertificate(stateOf(nobody, lacking))).toEqual([]);
    expect(untilCertificate(stateOf(nobody, lacking, { certificate: undefined }))).toMatchObject([
      { kind: 'refuse', remedy: 'add it' },
    ]);
  });

  describe('that has lost its certificate while the secret is unreadable', () => {
    const problem = { because: 'it was never read', remedy: 'see agent doctor', until: 'the secret is read' };
    const lost = (tls: Partial<ObservedTls> = {}, files: Partial<WrittenTls> = { requires: true }) =>
      stateOf(
        nobody,
        { authorities: [], certificates: [], problem, ...tls },
        { certificate: undefined, ...files },
      );
    const waits = [{ kind: 'wait', until: 'the secret is read' }];

    it.each(['require', undefined] as const)('keeps its mode, and waits, under the mode %s', (mode) => {
      expect(lost({ mode })?.plan).toMatchObject({ offers: true, requires: true });
      expect(untilLostCertificate(lost({ mode }), false)).toMatchObject(waits);
    });

    it('is not started on a new root volume, whose files do not show the mode', () => {
      const blank = lost({}, { offers: false, verifies: undefined });
      expect(untilLostCertificate(blank, true)).toMatchObject(waits);
      expect(untilLostCertificate(blank, false)).toEqual([]);
    });

    it('still follows an option that lowers the mode', () => {
      expect(lost({ mode: 'on' })?.plan).toMatchObject({ offers: true, requires: false });
      expect(lost({ mode: 'off' })?.plan).toMatchObject({ offers: false, requires: false });
      expect(untilLostCertificate(lost({ mode: 'off' }), true)).toEqual([]);
    });
  });

  it('warns two weeks before its certificate expires', () => {
    expect([345, 347, 361].flatMap((days) => tlsVerdicts(stateOf(nobody), days * day))).toMatchObject([
      { outcome: 'pass' },
      { outcome: 'degraded' },
      { outcome: 'degraded', found: 'expired at 1970-12-27T00:00:00.000Z' },
    ]);
  });
});
