/** The tasks that replace root volumes: their way through AWS's states, and what each state does to the machine. */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Image } from '../../bed/types.ts';
import type { MotoLink } from '../front-door/moto-link.ts';
import { attachNewRoot, deleteRoot, detachRoot, type Instance, isWatchedByGroup } from './ec2.ts';
import type { Task, TaskPlan, TaskState } from './types.ts';

/** The computer behind an instance. */
export interface Machine {
  stop(powerLoss: boolean): Promise<void>;
  replaceRoot(image: string, content: Image | undefined): Promise<void>;
  /** Does not wait for its operating system, as AWS does not. */
  start(): Promise<void>;
}

export interface Surroundings {
  readonly moto: MotoLink;
  /** Undefined for an instance without a host of the bed. */
  readonly machineOf: (instance: string) => Promise<Machine | undefined>;
  /** From now on EC2 and the metadata service name this image. */
  readonly show: (instance: string, image: string) => void;
  /** A fault of the emulator or the bed, which has to fail the test. */
  readonly onBug: (error: unknown) => void;
}

export interface Order extends Pick<Task, 'image' | 'deletesOldRoot' | 'tags'> {
  readonly instance: Instance;
  readonly root: { readonly sizeGib: number; readonly tags: Task['tags'] };
}

type Running = { -readonly [key in keyof Task]: Task[key] };

/** Long enough for a caller to meet each state. */
const stateMs = 200;

export class RootTasks {
  /** By image. */
  readonly contents = new Map<string, Image>();
  /** By ClientToken. */
  readonly tokens = new Map<string, { readonly asked: string; readonly task: Task }>();
  readonly plans: TaskPlan[] = [];
  readonly #around: Surroundings;
  #tasks: Running[] = [];

  constructor(around: Surroundings) {
    this.#around = around;
  }

  get all(): readonly Task[] {
    return this.#tasks;
  }

  begin(order: Order): Task {
    const { instance, image, deletesOldRoot, tags } = order;
    const task: Running = {
      id: `replacevol-${randomBytes(9).toString('hex').slice(1)}`,
      instance: instance.id,
      image,
      deletesOldRoot,
      tags,
      state: 'pending',
      isHeld: false,
      wasExposed: false,
      startedAt: Date.now(),
    };
    this.#tasks.push(task);
    const planned = this.plans.findIndex((plan) => (plan.instance ?? instance.id) === instance.id);
    const [plan = {}] = planned < 0 ? [] : this.plans.splice(planned, 1);
    void this.#run(task, order, plan)
      .catch((error: unknown) => {
        if (this.#tasks.includes(task)) this.#around.onBug(error);
        return 'failed-detached' as const;
      })
      .then((state) => Object.assign(task, { state, completedAt: Date.now() }));
    return task;
  }

  release(): void {
    for (const task of this.#tasks) task.isHeld = false;
  }

  clear(): void {
    this.release();
    this.#tasks = [];
    this.plans.length = 0;
    this.contents.clear();
    this.tokens.clear();
  }

  async #stay(task: Running, state: TaskState, { holdAt = [] }: TaskPlan): Promise<void> {
    task.state = state;
    task.isHeld = holdAt.includes(state);
    do {
      await sleep(stateMs);
      if (!this.#tasks.includes(task)) throw new Error('the world was reset');
      if (state !== 'pending') task.wasExposed ||= await isWatchedByGroup(this.#around.moto, task.instance);
    } while (task.isHeld);
  }

  /** Answers the last state. */
  async #run(task: Running, { instance, root }: Order, plan: TaskPlan): Promise<TaskState> {
    const { moto, machineOf, show } = this.#around;
    await this.#stay(task, 'pending', plan);
    const machine = await machineOf(instance.id);
    task.state = 'in-progress';
    await machine?.stop(plan.powerLoss ?? false);
    await this.#stay(task, 'in-progress', plan);
    if (plan.outcome === 'failed') {
      await this.#stay(task, 'failing', plan);
      await machine?.start();
      return 'failed';
    }
    await detachRoot(moto, instance);
    if (plan.outcome === 'failed-detached') {
      await this.#stay(task, 'failing-detached', plan);
      return 'failed-detached';
    }
    await attachNewRoot(moto, instance, root);
    await machine?.replaceRoot(task.image, this.contents.get(task.image));
    show(instance.id, task.image);
    await machine?.start();
    if (task.deletesOldRoot) await deleteRoot(moto, instance);
    return 'succeeded';
  }
}
