/** What the daemon does about hooks at each turn of its loop. */
import { journalLimits } from '../recovery/kept.ts';
import { collectInbox, type JournaledEvent, rotateJournal } from './journal.ts';
import { keepReserve } from './reserve.ts';

export interface IntakePaths {
  readonly inbox: string;
  readonly journal: string;
}

/**
 * Answers the new events, oldest first; they are durable in the journal. Rejects only when nothing could be taken: what
 * was taken is worth more than what went wrong about the journal's length or the reserve. `at`: ms since the epoch.
 */
export const takeEvents = async (
  { inbox, journal }: IntakePaths,
  at: number,
): Promise<readonly JournaledEvent[]> => {
  const events = await collectInbox(inbox, journal, at);
  try {
    await rotateJournal(journal, at, journalLimits);
    await keepReserve(inbox);
  } catch (error) {
    if (events.length === 0) throw error;
  }
  return events;
};
