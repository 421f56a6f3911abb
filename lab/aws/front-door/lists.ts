/** Where lists stand in AWS's answers, and how they are paged. */
import { type AwsRequest, param, withParams } from './request.ts';
import { at, child, type Element, element, removeChild, setText, textAt } from './xml.ts';

export interface ListSpec {
  readonly path: readonly string[];
  /** Lists inside each item (a group's instances, a reservation's). */
  readonly nested?: string;
  readonly token: string;
  readonly size: { readonly param: string; readonly fallback: number; readonly max: number };
}

export const xmlLists: Readonly<Record<string, ListSpec>> = {
  DescribeAutoScalingGroups: {
    path: ['DescribeAutoScalingGroupsResult', 'AutoScalingGroups'],
    nested: 'Instances',
    token: 'NextToken',
    size: { param: 'MaxRecords', fallback: 50, max: 100 },
  },
  DescribeAutoScalingInstances: {
    path: ['DescribeAutoScalingInstancesResult', 'AutoScalingInstances'],
    token: 'NextToken',
    size: { param: 'MaxRecords', fallback: 50, max: 50 },
  },
  DescribeInstances: {
    path: ['reservationSet'],
    nested: 'instancesSet',
    token: 'nextToken',
    // Without MaxResults EC2 gives everything that fits; 1000 is the most it pages.
    size: { param: 'MaxResults', fallback: 1000, max: 1000 },
  },
};

export const tokenFor = (from: number): string => Buffer.from(`from:${from}`).toString('base64url');

/** Where the page begins; undefined when the token is none of ours. */
export function pageStart(request: AwsRequest): number | undefined {
  const token = param(request, 'NextToken');
  if (token === undefined) return 0;
  const from = /^from:(\d+)$/.exec(Buffer.from(token, 'base64url').toString())?.[1];
  return from === undefined ? undefined : Number(from);
}

/** The same question, for everything at once. */
export const unpaged = (request: AwsRequest, spec: ListSpec): AwsRequest =>
  withParams(request, { NextToken: undefined, [spec.size.param]: undefined });

/** EC2 counts instances, not reservations: one reservation for each instance. */
function oneEach(reservation: Element, nested: string): Element[] {
  const set = child(reservation, nested);
  if (set === undefined) return [reservation];
  const rest = reservation.children.filter((c) => c.name !== nested);
  return set.children.map((instance) =>
    element(reservation.name, [...rest, element(nested, [instance])], reservation.attributes),
  );
}

/** Cuts the answer down to one page, with a token when more follows. */
export function cutPage(action: string, root: Element, from: number, size: number): void {
  const spec = xmlLists[action];
  const list = spec && at(root, spec.path);
  const holder = spec && at(root, spec.path.slice(0, -1));
  if (!spec || !list || !holder) return;
  const items =
    action === 'DescribeInstances'
      ? list.children.flatMap((r) => oneEach(r, spec.nested ?? ''))
      : list.children;
  list.children = items.slice(from, from + size);
  removeChild(holder, spec.token);
  if (from + size < items.length) setText(holder, spec.token, tokenFor(from + size));
}

/** Joins moto's next page into the first one. */
export function joinPage(spec: ListSpec, whole: Element, next: Element): void {
  at(whole, spec.path)?.children.push(...(at(next, spec.path)?.children ?? []));
}

export const nextToken = (root: Element, spec: ListSpec): string =>
  textAt(at(root, spec.path.slice(0, -1)), spec.token);
