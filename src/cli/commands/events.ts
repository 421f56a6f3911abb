/** `agent events`: what has changed in the cluster lately, and who asked for it. */
import { eventPlaces, readEvents, readSpool } from '../../host/events/spool.ts';
import { eventKinds, type KnownEvents, keptEvents, mergeEvents } from '../../model/event.ts';
import { eventsReport, eventsText } from '../../status/events/report.ts';
import { type Command, type CommandContext, emit, optionList, valued } from '../command.ts';
import { tryDaemon } from './daemon-client.ts';
import { askNames } from './naming.ts';
import { recentOf, recentOptions } from './recent.ts';

const shownByDefault = 50;

const fromDisk = ({ paths, stderr }: CommandContext): KnownEvents => {
  const { log, spool, lastingSpool } = eventPlaces(paths);
  const spooled = [spool, lastingSpool].flatMap(readSpool).flatMap(({ events }) => events);
  const events = mergeEvents(readEvents(log), spooled);
  stderr.write('the agent of this host does not answer, so only the events that it had saved are shown\n');
  return { events, unanswered: [] };
};

export const command: Command = {
  usage: ['[-n COUNT] [--since DURATION] [--kind KIND]'],
  about:
    'Lists the commands that changed state on any member, with who asked and how they ended, and the\n' +
    `cluster's own changes, oldest first. Every member keeps the last ${keptEvents.commands} commands, and ${keptEvents.ofOtherKind} events of each\n` +
    'other kind. The outcome is "unknown" if a command was killed, or its host was lost.',
  options: [
    ...recentOptions('events', shownByDefault),
    valued('kind', 'KIND', 'only events of this kind', { choices: eventKinds, multiple: true }),
  ],
  reach: () => ({ effect: 'looks', on: 'member', safeOptions: ['lines', 'since', 'kind'] }),
  run: async (ctx) => {
    const { lines, since = 0 } = recentOf(ctx, 'events', shownByDefault);
    const kinds = optionList(ctx.options, 'kind');
    const [answer, names] = await Promise.all([tryDaemon(ctx, 'GET', '/events'), askNames(ctx)]);
    const isLive = answer?.status === 200;
    const { events, unanswered } = isLive ? (answer.body as KnownEvents) : fromDisk(ctx);
    const wanted = events.filter(
      ({ at, kind, outcome }) =>
        outcome !== 'elsewhere' && at >= since && (kinds.length === 0 || kinds.includes(kind)),
    );
    const shown = wanted.slice(Math.max(0, wanted.length - lines));
    emit(ctx, eventsReport(shown, isLive && unanswered.length === 0), () => eventsText(shown, names));
    if (unanswered.length > 0)
      ctx.stderr.write(
        `the newest events of ${unanswered.map((id) => names[id] ?? id).join(', ')} may be missing: no answer\n`,
      );
    return 'ok';
  },
};
