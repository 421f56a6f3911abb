/** The wants that write a member's TLS files, and have the running server take them up. Pure. */
import type { Facts } from '../../../model/facts.ts';
import { field } from '../../../model/fields.ts';
import { declareNote } from '../../../model/note.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Text } from '../../../model/secret.ts';
import type { DesiredStage, FileWant, Want } from '../../../model/want.ts';
import { sideStage } from '../../common/desired-stage.ts';
import { directoryWant, rootFile } from '../../common/wants.ts';
import { note, refuse, sql, waitFor } from '../desired/steps.ts';
import { reloadTls } from '../dialect/tls.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import type { TlsPlan } from './decide.ts';
import { requireVariable } from './mode.ts';
import { tlsPaths } from './paths.ts';
import { loadedFrom, loadedNote, type TlsState, tlsStateOf } from './state.ts';

const folder = directoryWant(tlsPaths.folder, 0o755, 'root', 'it holds the files for TLS');

/** A rollback of settings must not bring back a certificate that the others no longer trust. */
const file = (path: string, content: Text, because: string): FileWant => ({
  ...rootFile(path, content, because),
  lasting: true,
});

const serverAuthorityOf = ({ authorities, certificate }: TlsPlan): string => {
  const [, ...intermediates] = certificate?.chain.split(/(?=-----BEGIN )/) ?? [];
  return [...new Set([...authorities.map(({ pem }) => pem), ...intermediates])].join('');
};

/** For the server's own stage, which creates its user. */
export const certificateWants = (plan: TlsPlan | undefined): readonly Want[] => {
  if (!plan?.offers || plan.certificate === undefined) return [];
  const { key, chain, valid } = plan.certificate;
  const because = `the server's certificate, valid until ${new Date(valid[1]).toISOString()}`;
  return [
    folder,
    file(tlsPaths.serverAuthority, [serverAuthorityOf(plan)], 'the authorities that the server trusts'),
    { ...file(tlsPaths.server, [key, chain], because), mode: 0o640, group: 'mysql' },
  ];
};

/** Keeps a new server off the network until it can offer TLS. */
export const untilCertificate = (tls: TlsState | undefined): readonly Want[] => {
  if (tls?.problem === undefined || tls.mode === 'off' || tls.plan.certificate !== undefined) return [];
  const { because, remedy, until } = tls.problem;
  return [
    until === undefined ? refuse(because, remedy) : waitFor('barrier', until, ['its certificate'], because),
  ];
};

/**
 * Keeps a server that had TLS from a start without it. After a new root volume no file shows that it had, so a member that does not
 * run waits for the secret.
 */
export const untilLostCertificate = (tls: TlsState | undefined, isStoppedMember: boolean): readonly Want[] =>
  tls?.plan.offers || (isStoppedMember && tls?.problem?.until !== undefined) ? untilCertificate(tls) : [];

const clientWants = ({ plan, written, own }: TlsState): readonly Want[] => {
  const textOf = ({ authorities }: Pick<TlsPlan, 'authorities'>) =>
    authorities.map(({ pem }) => pem).join('');
  const text = textOf(plan);
  if (text === '' || (text === textOf(written) && own.verifies === written.verifies)) return [];
  return [
    folder,
    file(tlsPaths.authority, [text], 'the authorities that this host trusts'),
    file(tlsPaths.verify, [`${own.verifies}\n`], 'how this host verifies the servers'),
  ];
};

interface Context {
  readonly stage: string;
  readonly input: Input;
  readonly facts: Facts;
  readonly observed: Observed;
  readonly tls: TlsState;
}

/** The files are loaded in the pass after they were written, so that the note names what the server has read. */
const reloadWants = ({ stage, input, observed, tls }: Context): readonly Want[] => {
  const loaded = loadedFrom(tls.written);
  const isWritten =
    tls.written.certificate !== undefined &&
    tls.written.serverAuthority === serverAuthorityOf(tls.plan) &&
    loaded.digest === loadedFrom(tls.plan).digest;
  if (!isWritten || loaded.digest === tls.loaded?.digest) return [];
  const because = 'the server takes up its certificate and authorities without a restart';
  return [
    sql(stage, 'reload', input.options.socket, [reloadTls[observed.dialect]], because),
    note(stage, 'loaded', { notes: loadedNote(input.service).write(loaded) }, because),
  ];
};

export const tlsRequiredNote = declareNote(
  '<service>.tls-required',
  'The server refuses connections without TLS',
  {
    on: field.flag('the agent has switched that on'),
  },
);

/** The agent switches off only what it has switched on. */
const requireWants = ({ stage, input, facts, tls }: Context, isOn: boolean): readonly Want[] => {
  const required = tlsRequiredNote(input.service);
  const { requires } = tls.plan;
  const isNoted = required.read(facts.state).on;
  const because = requires ? 'all members connect with TLS' : 'TLS is no longer required';
  const set = sql(
    stage,
    'require',
    input.options.socket,
    [[`SET GLOBAL ${requireVariable} = ${requires ? 'ON' : 'OFF'}`]],
    because,
  );
  const noted = note(stage, 'required', { notes: required.write({ on: requires || undefined }) }, because);
  if (!requires) return isNoted ? [set, noted] : [];
  return [...(isNoted ? [] : [noted]), ...(isOn ? [] : [set])];
};

const wantsOf = (context: Context): readonly Want[] => {
  const { tls, observed } = context;
  const { own, plan, written } = tls;
  const server = lastKnown(observed.server)?.value;
  if (server?.offersTls)
    return [
      ...clientWants(tls),
      ...requireWants(context, server.requiresTls === true),
      ...reloadWants(context),
    ];
  const isUnused =
    !plan.offers && !written.offers && own.verifies === 'none' && (own.replicates ?? 'none') === 'none';
  if (server === undefined || !own.leaves || !isUnused) return clientWants(tls);
  const paths = [tlsPaths.server, tlsPaths.serverAuthority, tlsPaths.authority, tlsPaths.verify];
  return paths.map((path) => ({ kind: 'absent', path, because: 'TLS is off' }));
};

/** An optional stage on which none depends, so that its failure holds up no role. */
export const tlsStages = (input: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => {
  const { service } = input;
  const stage = `${service}/tls`;
  const tls = tlsStateOf(input, facts, observed);
  const wants = tls === undefined ? [] : wantsOf({ stage, input, facts, observed, tls });
  return wants.length === 0 ? [] : [sideStage({ service, name: stage, timeoutMs: 30_000 }, wants)];
};
