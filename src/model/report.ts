/**
 * What a service publishes to the other agents: one flat object, made of the fields of several declared reports. It is the
 * protocol between releases, so a field is never renamed, and never changes its type or meaning. Pure.
 */
import { type Decoded, decoderOf, type Encoded, type Exact, encode, type Fields } from './fields.ts';

/** By service, as sent. Only a declared report can read the fields. */
export type ServiceReports = { readonly [service: string]: object };

declare const written: unique symbol;
/** Fields that a declared report has written. Several are combined by spreading. */
export type Published = { readonly [written]?: true };

/**
 * The age at which an agent's report about its server is ignored, ms. Had the agent been dead that long, its server would be
 * fenced by now (the lease rule). A hung agent's report counts as no answer.
 */
export const staleAfterMs = 7_000;

/** An agent's status, or undefined if it did not answer. */
export type Reporter = { readonly services: ServiceReports; readonly ageMs?: number | undefined } | undefined;

export const isFreshStatus = (status: Reporter): boolean => (status?.ageMs ?? 0) <= staleAfterMs;

/** Whether the agent answered, and runs the service. */
export const hasService = (status: Reporter, service: string): boolean =>
  status?.services[service] !== undefined;

/** An agent publishes no field until it has observed the service. */
export const isUnobserved = (status: Reporter, service: string): boolean =>
  Object.keys(status?.services[service] ?? {}).length === 0;

export const declareReport = <F extends Fields>(about: string, fields: F) => {
  const decode = decoderOf(fields);
  return {
    kind: 'report' as const,
    about,
    fields,
    write: <const T extends Encoded<F>>(values: Exact<T, F>): Published => encode(values) as object,
    /** A peer's fields, or none if its status is stale. For whatever must be true of its server now. */
    fresh: (status: Reporter, service: string) =>
      decode(isFreshStatus(status) ? status?.services[service] : undefined),
    /** A peer's fields, however old. For what stays true, what errs on the safe side, and what people are shown. */
    anyAge: (status: Reporter, service: string) => decode(status?.services[service]),
    /** Whether a peer sent a field that cannot be read, for where that must not count as absent. */
    hasInvalid: (status: Reporter, service: string): boolean =>
      Object.entries(status?.services[service] ?? {}).some(
        ([name, value]) =>
          Object.hasOwn(fields, name) && value !== null && !fields[name]?.safeParse(value).success,
      ),
    /** This host's fields in this pass. */
    own: (facts: { readonly published?: ServiceReports | undefined } | undefined, service: string) =>
      decode(facts?.published?.[service]),
    /** The fields of each service of one host, however old. */
    ofEach: (reports: ServiceReports | undefined) =>
      Object.values(reports ?? {}).map((report) => decode(report)),
    /** For one service's object that the caller already holds. */
    decode,
  };
};

export type ReportOf<R extends { readonly fields: Fields }> = Decoded<R['fields']>;
export type ReportPatch<R extends { readonly fields: Fields }> = Encoded<R['fields']>;
