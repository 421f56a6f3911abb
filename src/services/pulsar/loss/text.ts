/** What `agent ledgers` prints. Pure. */
import { columns } from '../../../lib/columns.ts';
import { showSize } from '../../../lib/quantity.ts';
import { shellWord } from '../../../lib/shell.ts';
import { counted } from '../../../lib/style.ts';
import type { Survey, UnreadableLedger } from './survey.ts';

const tableOf = (ledgers: readonly UnreadableLedger[]): readonly string[] => {
  const rows = [...Map.groupBy(ledgers, ({ topic, kind }) => `${topic} ${kind}`).values()].map((some) => {
    const sum = (field: 'entries' | 'bytes'): number => some.reduce((all, one) => all + (one[field] ?? 0), 0);
    const more = some.some(({ entries }) => entries === undefined) ? '+' : '';
    return [
      some[0]?.topic ?? '-',
      some[0]?.kind ?? '',
      String(some.length),
      `${sum('entries')}${more}`,
      `${showSize(sum('bytes'))}${more}`,
    ];
  });
  const hasOpen = ledgers.some(({ entries }) => entries === undefined);
  return [
    ...columns([['TOPIC', 'HOLDS', 'LEDGERS', 'ENTRIES', 'SIZE'], ...rows.toSorted()], 2),
    ...(hasOpen ? ['  +: a ledger was still being written, so its size is not known.'] : []),
  ];
};

export const surveyLines = (
  { total, short, unreachable, lost }: Survey,
  nameOf: (bookie: string) => string,
): readonly string[] => {
  const part = (heading: string, ledgers: readonly UnreadableLedger[]): readonly string[] => {
    const bookies = [...new Set(ledgers.flatMap((one) => one.bookies))].map(nameOf).toSorted();
    return ledgers.length === 0 ? [] : ['', `${heading} ${bookies.join(', ')}:`, ...tableOf(ledgers)];
  };
  return [
    `${counted(total, 'ledger')}: ${short} short of a copy, ${unreachable.length} unreachable, ${lost.length} lost.`,
    ...part('Unreachable until a bookie comes back, of', unreachable),
    ...part('Lost with', lost),
  ];
};

export const waysOut = (group: string | undefined): readonly string[] => [
  '',
  "If the volumes of one of these hosts were kept, attach them to a bookie's host in their zone:",
  ...(group === undefined
    ? []
    : [
        `  aws ec2 describe-volumes --filters Name=status,Values=available ${shellWord(`Name=tag:hostkeel:group,Values=${group}`)}`,
        '  aws ec2 attach-volume --volume-id VOLUME --instance-id HOST --device /dev/sdp',
      ]),
  '  agent ledgers recover VOLUME… --yes    # on that host',
  'If not:',
  '  agent ledgers give-up',
];

const consequences = {
  messages: 'The messages are gone for good, also if a volume turns up later. Readers go on after them.',
  acknowledgements: 'Subscriptions get messages again that they had acknowledged.',
  'compacted messages': 'A compacted topic keeps only what its retention has kept.',
  schema: "A topic's schemas are dropped, and its producers register theirs again.",
  other: 'Indexes of delayed messages, and ledgers that Pulsar did not write, are deleted.',
};

export const consequenceLines = (
  lost: readonly UnreadableLedger[],
  namespaces: readonly string[],
): readonly string[] => [
  '',
  ...[...new Set(lost.map(({ kind }) => consequences[kind]))].toSorted().toReversed(),
  ...(lost.some(({ topic, kind }) => topic?.includes('/__change_events') && kind !== 'acknowledgements')
    ? [
        '__change_events holds the policies of single topics. First give its namespace a retention that covers theirs, and afterwards set them again.',
      ]
    : []),
  ...(namespaces.length === 0 ? [] : [`Clients of ${namespaces.join(', ')} reconnect once.`]),
];
