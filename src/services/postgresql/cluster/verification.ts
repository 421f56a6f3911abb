/**
 * The option `verify_members`. A server begins to demand a certificate for the replication login once all members present one, and a
 * member presents one while any server demands it. So the option can change in any order, under load. Pure.
 */

import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Published } from '../../../model/report.ts';
import type { Want } from '../../../model/want.ts';
import { usesOf } from '../../../tls/certificates.ts';
import type { TlsSource } from '../../../tls/sources.ts';
import type { CheckVerdict } from '../../common/check-verdict.ts';
import { absent, lasting, privateFile, rootFile } from '../../common/wants.ts';
import { memberAuthorityLine } from '../desired-tls.ts';
import { editsIn, parseWritten } from '../edits.ts';
import { type Observed, textsOf } from '../observed.ts';
import type { Input, PostgresqlOptions } from '../options.ts';
import { placesOf } from '../places.ts';
import type { Lines } from '../settings.ts';
import { memberPlacesOf, replicator } from './places.ts';
import { memberDiskOf, memberReport } from './reports.ts';

type Seen = Pick<Facts, 'peers' | 'identity'>;

/** Never the operator's authority, which may give that name to anybody. The server compares it with the role's. */
export const certificateSource: TlsSource = {
  certificates: 'own',
  secretKey: 'tls',
  server: { service: replicator, names: [], roleless: true },
};

const caSetting = 'ssl_ca_file';

const rules = [
  `hostssl replication,postgres "${replicator}" all scram-sha-256 clientcert=verify-full`,
  `host all,replication "${replicator}" all reject`,
];

export const hasOwnClientAuthority = ({ settings }: PostgresqlOptions): boolean =>
  Object.keys(settings).some((name) => name.toLowerCase() === caSetting);

/** `refuses`: its server has the operator's authority for clients, and so ends any handshake with a member's certificate. */
type Posture = 'none' | 'presents' | 'demands' | 'refuses';

const isWanted = ({ options }: Input, observed: Observed): boolean =>
  observed.tls !== undefined && options.verify_members !== false;

const postureOf = (input: Input, observed: Observed): Posture => {
  const disk = lastKnown(observed.disk)?.value;
  const written = parseWritten(disk?.files.record.text);
  // pg_rewind empties the files before it copies them, which is no edit.
  const isReplaced = memberDiskOf(observed)?.order.kind === 'ok';
  const edits = disk && written && !isReplaced ? editsIn(textsOf(disk), written) : undefined;
  if (hasOwnClientAuthority(input.options) || [edits?.settings, edits?.auto].flat().includes(caSetting))
    return 'refuses';
  if (rules.every((rule) => written?.hba.includes(rule))) return 'demands';
  return isWanted(input, observed) && observed.cluster?.certificate?.isOnDisk ? 'presents' : 'none';
};

const posturesOf = (input: Input, { peers }: Seen, observed: Observed) => [
  { name: 'this host', posture: postureOf(input, observed) },
  ...peers.map(({ instance, status }) => ({
    name: status?.about?.hostname ?? instance,
    posture: memberReport.anyAge(status, input.service).memberCertificate,
  })),
];

/** Why this server is not to demand certificates; undefined if it is. */
const obstacleOf = (
  input: Input,
  facts: Seen,
  observed: Observed,
): readonly [why: string, remedy: string] | undefined => {
  const all = posturesOf(input, facts, observed);
  const certificate = observed.cluster?.certificate;
  const refusing = all.find(({ posture }) => posture === 'refuses');
  if (refusing !== undefined)
    return [`${refusing.name} has its own ${caSetting}`, 'remove that setting, or set verify_members: false'];
  if (!isWanted(input, observed)) return ['it is turned off', 'remove verify_members: false'];
  const problem = certificate?.material.problem;
  if (problem !== undefined && certificate?.trust === undefined) return [problem.because, problem.remedy];
  // A host that joins, or does not answer, lowers nobody's security.
  if (all[0]?.posture === 'demands') return undefined;
  const { settings, hba } = lastKnown(observed.disk)?.value.files ?? {};
  const uneditable = [settings, hba].find((file) => file?.text === undefined);
  if (uneditable !== undefined)
    return [`${uneditable.path} cannot be edited`, 'save it as a plain UTF-8 file'];
  const lacking = all.filter(({ posture }) => posture !== 'presents' && posture !== 'demands');
  return lacking.length === 0
    ? undefined
    : [
        `none is known on ${lacking.map(({ name }) => name).join(', ')}`,
        'start or upgrade their agents, and remove verify_members: false there',
      ];
};

export const memberCertificateWants = (input: Input, facts: Seen, observed: Observed): readonly Want[] => {
  const { certificate, authority } = memberPlacesOf(input);
  const seen = observed.cluster?.certificate;
  const postures = posturesOf(input, facts, observed).map(({ posture }) => posture);
  const isDemanded = postures.includes('demands');
  if (postures.includes('refuses') && !isDemanded)
    return [absent(certificate, `a member with its own ${caSetting} refuses it`)];
  const [own] = seen?.material.certificates ?? [];
  if (seen === undefined || own === undefined || !(isDemanded || seen.isOnDisk || isWanted(input, observed)))
    return [];
  const because = 'members log in to each other with certificates';
  const trust = seen.material.authorities.map(({ pem }) => pem);
  return [
    lasting(rootFile(authority, trust, because)),
    privateFile(certificate, placesOf(input).own, [own.key, own.chain], because),
  ];
};

/** Rules that the agent cannot take out still need their authority. */
const keepsRules = (input: Input, observed: Observed): boolean =>
  postureOf(input, observed) === 'demands' && lastKnown(observed.disk)?.value.files.hba.text === undefined;

export const withVerification = (input: Input, facts: Seen, observed: Observed, lines: Lines): Lines =>
  obstacleOf(input, facts, observed) === undefined || keepsRules(input, observed)
    ? {
        ...lines,
        settings: { ...lines.settings, [caSetting]: memberAuthorityLine(input) },
        hba: [...rules, ...lines.hba],
      }
    : lines;

/** This host's address, if its server's certificate names it. */
const certifiedAddress = ({ identity }: Seen, { tls }: Observed): string | undefined => {
  const address = lastKnown(identity)?.value.address;
  return address && usesOf(tls?.onDisk?.certificate.chain ?? '', address).isNamed ? address : undefined;
};

export const publishVerification = (input: Input, facts: Seen, observed: Observed): Published => {
  const address = isWanted(input, observed) && certifiedAddress(facts, observed);
  return memberReport.write({
    memberCertificate: postureOf(input, observed),
    certifiedAddress: address || undefined,
  });
};

/** For the check `tls`. */
export const verificationWarning = (
  input: Input,
  facts: Seen,
  observed: Observed,
): CheckVerdict['warning'] => {
  const [why, remedy] = obstacleOf(input, facts, observed) ?? [];
  return remedy === undefined || input.options.verify_members === false
    ? undefined
    : { kind: 'security', because: `the key replication logs in without a certificate: ${why}`, remedy };
};
