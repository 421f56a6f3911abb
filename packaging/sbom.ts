/** The bill of materials (CycloneDX 1.6): what a scanner of vulnerabilities asks for. Pure. */
import { createHash } from 'node:crypto';
import { type Part, purl } from './licences.ts';

export interface Bill {
  readonly version: string;
  readonly commit: string;
  /** Seconds since the epoch. */
  readonly epoch: number;
  readonly parts: readonly Part[];
  readonly node: Part;
  readonly nodeSha256: string;
  /** `process.versions` of that Node: it carries OpenSSL, V8 and more. */
  readonly within: { readonly [name: string]: string | undefined };
}

const component = (part: Part) => ({
  type: 'library',
  'bom-ref': purl(part),
  name: part.name,
  version: part.version,
  licenses: [{ license: { id: part.licence } }],
  purl: purl(part),
});

/** Vendor and product in the National Vulnerability Database, by the name in `process.versions`. */
const products = { node: 'nodejs:node.js', openssl: 'openssl:openssl', v8: 'google:v8' };

/** A work that is no npm package, with the name that advisories have for it. */
const generic = (name: keyof typeof products, version: string) => {
  const id = `pkg:generic/${name}@${version}`;
  const cpe = `cpe:2.3:a:${products[name]}:${version}:*:*:*:*:*:*:*`;
  return { type: 'library', 'bom-ref': id, name, version, purl: id, cpe };
};

const nodeComponent = ({ node, nodeSha256, within }: Bill) => ({
  ...generic('node', node.version),
  type: 'application',
  licenses: [{ license: { id: node.licence } }],
  hashes: [{ alg: 'SHA-256', content: nodeSha256 }],
  components: Object.entries(within)
    .filter(([name, version]) => version && !['node', 'modules', 'napi'].includes(name))
    .map(([name, version]) => ({ type: 'library', name, version })),
});

/** These are at the top level too, because scanners may skip nested components. */
const runtimeComponents = ({ within }: Bill) =>
  (['openssl', 'v8'] as const).flatMap((name) => {
    // Without Node's own suffix, as in 14.1.146.11-node.13.
    const version = /^[\d.]+/.exec(within[name] ?? '')?.[0];
    return version === undefined ? [] : [generic(name, version)];
  });

/** The same content has the same number. */
const serial = (content: string): string => {
  const hex = createHash('sha256').update(content).digest('hex');
  return `urn:uuid:${hex.slice(0, 8)}-${hex.slice(8, 12)}-5${hex.slice(13, 16)}-8${hex.slice(17, 20)}-${hex.slice(20, 32)}`;
};

export const sbom = (bill: Bill): string => {
  const self = { 'bom-ref': 'hostkeel', type: 'application', name: 'hostkeel', version: bill.version };
  const components = [...bill.parts.map(component), nodeComponent(bill), ...runtimeComponents(bill)];
  const content = {
    metadata: {
      timestamp: new Date(bill.epoch * 1000).toISOString(),
      component: { ...self, properties: [{ name: 'hostkeel:commit', value: bill.commit }] },
    },
    components,
    dependencies: [{ ref: 'hostkeel', dependsOn: components.map((one) => one['bom-ref']) }],
  };
  const head = { bomFormat: 'CycloneDX', specVersion: '1.6', serialNumber: serial(JSON.stringify(content)) };
  return `${JSON.stringify({ ...head, version: 1, ...content }, null, 2)}\n`;
};
