/**
 * Positions in the WAL, written as the sets that the protocol compares: how far a server has each timeline of its history, such as
 * `1:0/3000060,2.5f0c91d2:0/4A00000`. Two servers can give the same number to different timelines, so each promotion adds a tag. Pure.
 */

import { parseLsn } from '../../../lib/postgresql-wal.ts';
import type { Gtids } from '../../../protocol/terms/types.ts';
export interface Span {
  readonly timeline: number;
  /** Empty for a timeline that no agent began. */
  readonly tag: string;
  readonly end: bigint;
}

/** A position names only the newest timelines, because an entry of the role store has a size limit. */
const mostSpans = 32;

export const earlier = (a: bigint, b: bigint): bigint => (a - b < 0n ? a : b);

export const showLsn = (lsn: bigint): string =>
  `${(lsn >> 32n).toString(16)}/${(lsn & 0xffff_ffffn).toString(16)}`.toUpperCase();

export const showPosition = (spans: readonly Span[]): string =>
  spans
    .slice(-mostSpans)
    .map(({ timeline, tag, end }) => `${timeline}${tag && `.${tag}`}:${showLsn(end)}`)
    .join();

/** Undefined if the text is no position, nor a union of positions. */
export const spansOf = (position: string): readonly Span[] | undefined => {
  const spans = (position === '' ? [] : position.split(',')).map((part) => {
    const [, timeline, tag = '', lsn] =
      /^(\d{1,10})(?:\.(\w+))?:([\dA-F]{1,8}\/[\dA-F]{1,8})$/.exec(part) ?? [];
    return lsn === undefined ? undefined : { timeline: Number(timeline), tag, end: parseLsn(lsn) };
  });
  return spans.every((span) => span !== undefined) ? spans : undefined;
};

export const tipOf = (position: string | undefined): Span | undefined => spansOf(position ?? '')?.at(-1);

/** A promotion copies the parent's history file into the new one, comments too. So a comment at its end tags the next timeline. */
export const withTag = (history: string, tag: string): string => `${history}# hostkeel ${tag}\n`;

/** `history`: the history file of that timeline. */
export const positionAt = (timeline: number, history: string, end: bigint): string => {
  const spans: Span[] = [];
  let tag = '';
  let next = '';
  for (const line of history.split('\n')) {
    next = /^# hostkeel (\w+)$/.exec(line)?.[1] ?? next;
    const [, parent, fork] = /^\s*(\d{1,10})\s+([\dA-F]{1,8}\/[\dA-F]{1,8})/.exec(line) ?? [];
    if (fork === undefined) continue;
    spans.push({ timeline: Number(parent), tag, end: parseLsn(fork) });
    tag = next;
    next = '';
  }
  return showPosition([...spans, { timeline, tag, end }]);
};

export const isSameTimeline = (a: Span, b: Span): boolean => a.timeline === b.timeline && a.tag === b.tag;

/** How far the spans have that timeline; -1 if not at all. */
const reach = (spans: readonly Span[], of: Span): bigint =>
  spans.reduce((most, span) => (isSameTimeline(span, of) && span.end > most ? span.end : most), -1n);

const lacks: Gtids['lacks'] = (a, b) => {
  const has = spansOf(a);
  const needs = spansOf(b);
  if (has === undefined || needs === undefined) return undefined;
  // An ancestor that `a` no longer names is settled by its descendants.
  const first = Math.min(
    ...has.map(({ timeline }) => timeline),
    Math.max(...needs.map(({ timeline }) => timeline)),
  );
  return needs
    .filter((span) => span.timeline >= first && reach(has, span) < span.end)
    .map((span) => {
      const from = reach(has, span) < 0n ? '' : ` from ${showLsn(reach(has, span))}`;
      return `WAL of timeline ${span.timeline}${from} to ${showLsn(span.end)}`;
    });
};

export const positions: Gtids = { lacks, contains: (a, b) => lacks(a, b)?.length === 0 };

export const isFurther = (a: string, b: string): boolean =>
  positions.contains(a, b) && !positions.contains(b, a);

/** What a server has outside the history of a writable primary, whose own timeline has grown since its report. */
export const divergence = (own: string, primary: string): readonly string[] | undefined => {
  const tip = tipOf(primary);
  return tip && lacks(`${primary},${showPosition([{ ...tip, end: 2n ** 64n - 1n }])}`, own);
};

/** What is left of `own` after a rewind to the other's history. */
export const sharedWith = (own: string, other: string): string =>
  showPosition(
    (spansOf(own) ?? []).flatMap((span) => {
      const end = reach(spansOf(other) ?? [], span);
      return end < 0n ? [] : [{ ...span, end: earlier(end, span.end) }];
    }),
  );

/** Both have a timeline of one number, and not the same one. pg_rewind would not notice. */
export const collide = (a: string, b: string): boolean =>
  (spansOf(a) ?? []).some((one) =>
    spansOf(b)?.some(({ timeline, tag }) => timeline === one.timeline && tag !== one.tag),
  );
