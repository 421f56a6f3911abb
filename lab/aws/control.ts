/** The commands that the emulator's process obeys, and what each takes and gives. */
import type { Image } from '../bed/types.ts';
import type { Change } from './front-door/moto-link.ts';
import type { SavedState } from './front-door/state.ts';
import type { Announced, InstanceIdentity } from './metadata/identities.ts';
import type { Task, TaskPlan } from './root-volumes/types.ts';
import type { KeptCommand } from './run-command/service.ts';
import type {
  Account,
  Call,
  Fault,
  FaultMatch,
  FaultRecord,
  IamPolicy,
  LifecycleOptions,
  LifecycleRecord,
  UnknownAction,
  User,
} from './types.ts';

export interface Ready {
  readonly pid: number;
  readonly endpoint: string;
  readonly metadataEndpoint: string;
  readonly metadataHost: string;
  readonly metadataPort: number;
}

export interface Saved {
  readonly version: 1;
  readonly changes: readonly Change[];
  readonly state: SavedState;
  readonly identities: readonly InstanceIdentity[];
}

/** Command → what it takes and what it answers. */
export interface Commands {
  'ready.show': { takes: null; gives: Ready };
  'fault.add': { takes: Fault; gives: number };
  'fault.clear': { takes: { id?: number }; gives: null };
  'fault.list': { takes: null; gives: readonly FaultRecord[] };
  'calls.list': { takes: FaultMatch; gives: readonly Call[] };
  'calls.clear': { takes: null; gives: null };
  'policy.set': { takes: IamPolicy; gives: null };
  'user.add': { takes: User; gives: string };
  'commands.list': { takes: null; gives: readonly KeptCommand[] };
  'unknown.list': { takes: null; gives: readonly UnknownAction[] };
  'lifecycle.set': {
    takes: { instance: string; state?: string; options?: LifecycleOptions };
    gives: null;
  };
  'lifecycle.show': { takes: { instance: string }; gives: LifecycleRecord | null };
  'group.desired': { takes: { group: string; desired: number }; gives: null };
  'group.synthetic': { takes: { name: string; size: number }; gives: readonly string[] };
  'instance.forget': { takes: { instance: string }; gives: null };
  'instance.zone': { takes: { instance: string; zone: string }; gives: null };
  'instance.zone.show': { takes: { instance: string }; gives: string | null };
  'image.content': { takes: { image: string; content: Image }; gives: null };
  'root-task.plan': { takes: TaskPlan; gives: null };
  'root-task.list': { takes: null; gives: readonly Task[] };
  'root-task.release': { takes: null; gives: null };
  'account.set': { takes: Account; gives: null };
  'page.size': { takes: { action: string; size?: number }; gives: null };
  'identity.set': { takes: InstanceIdentity; gives: null };
  'identity.change': {
    takes: { instance: string; targetState?: string; tagsShown?: boolean; announced?: Announced };
    gives: null;
  };
  'identity.remove': { takes: { instance: string }; gives: null };
  'identity.become': { takes: { instance: string }; gives: null };
  'identity.list': { takes: null; gives: readonly InstanceIdentity[] };
  'metadata.open': { takes: null; gives: null };
  'metadata.close': { takes: null; gives: null };
  'world.save': { takes: null; gives: Saved };
  'world.restore': { takes: Saved; gives: null };
  'world.reset': { takes: null; gives: null };
  stop: { takes: null; gives: null };
}

export type Command = keyof Commands;

export type Handlers = {
  readonly [C in Command]: (
    takes: Commands[C]['takes'],
  ) => Commands[C]['gives'] | Promise<Commands[C]['gives']>;
};

export const controlPath = '/control/';
export const socketName = 'aws.sock';
