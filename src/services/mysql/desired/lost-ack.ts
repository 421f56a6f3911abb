/** Frees commits that wait for an acknowledgement which was lost on its way. Pure. */
import type { Want } from '../../../model/want.ts';
import type { Turn } from './turn.ts';

/** For the writable primary. */
export const lostAckWants = (_turn: Turn): readonly Want[] => [];
