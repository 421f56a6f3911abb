/** Keeps one program running as a child process, by its restart policy. Its states are those of a unit under systemd. */
import { doublingMs } from '../../lib/backoff.ts';
import { OperatorError } from '../../model/errors.ts';
import { forgetAfterMs, type StoredProgram } from '../../model/program.ts';
import type { UnitState } from '../../model/units.ts';
import type { Clock } from '../clock/port.ts';
import { type Exit, exitCodeOf } from '../processes/outlets.ts';
import { type Run, type Stream, startRun } from '../processes/supervised.ts';

export interface UnitDeps {
  readonly clock: Clock;
  /** The program as its file has it now. Undefined if the file cannot be read. */
  readonly read: () => StoredProgram | undefined;
  readonly output: (stream: Stream, line: string) => unknown;
  readonly changed: (note: string) => void;
}

type Live = Pick<
  UnitState,
  'active' | 'sub' | 'invocation' | 'result' | 'restarts' | 'startedAt' | 'mainPid' | 'exitCode'
>;

export const neverRan: Live = {
  active: 'inactive',
  sub: 'dead',
  invocation: '',
  result: 'success',
  restarts: 0,
};

/** How an attempt ended: systemd's `Result`, and the same in words. */
interface Ending {
  readonly result: string;
  readonly note: string;
  /** Absent if the program itself did not run. */
  readonly exitCode?: number;
}

const JOURNAL_LINES = 100;
/** The runs whose output is still read. Without a limit, restarts would pile up pipes in front of a reader that is stuck. */
const OPEN_RUNS = 4;

const endingOf = ({ code, signal }: Exit): Ending =>
  signal === null
    ? { result: code === 0 ? 'success' : 'exit-code', note: `exited with code ${code}` }
    : { result: 'signal', note: `ended by ${signal}` };

const reasonOf = (error: unknown): string =>
  error instanceof OperatorError ? `${error.message} (${error.remedy})` : `cannot be started: ${error}`;

export class ChildUnit {
  state: Live = neverRan;
  /** What runs, or ran last. */
  program: StoredProgram;
  readonly #name: string;
  readonly #deps: UnitDeps;
  readonly #journal: string[] = [];
  readonly #open: Run[] = [];
  #run: Run | undefined;
  /** Aborted when nothing more may be started. */
  #wanted = new AbortController();
  #supervision: Promise<void> | undefined;
  #stopping: Promise<void> | undefined;
  #attempt = Promise.withResolvers<string>();

  constructor(name: string, program: StoredProgram, deps: UnitDeps) {
    this.#name = name;
    this.program = program;
    this.#deps = deps;
  }

  journal(lines: number): readonly string[] {
    return this.#journal.slice(Math.max(0, this.#journal.length - Math.min(lines, JOURNAL_LINES)));
  }

  /** Resolves to the job's result. Between two attempts it waits for the next, so that no caller cuts the backoff short. */
  async start(isAllowed: () => boolean): Promise<string> {
    while (this.#stopping !== undefined) await this.#stopping;
    if (!isAllowed()) return 'canceled';
    if (this.state.active === 'active') return 'done';
    const { promise } = this.#attempt;
    if (this.state.active !== 'activating') {
      this.#wanted = new AbortController();
      this.state = { ...this.state, restarts: 0 };
      this.#supervision = this.#supervise(this.#wanted.signal);
    }
    return promise;
  }

  /** Prevents further restarts, and leaves the running process alone. */
  retire(): void {
    this.#wanted.abort();
    this.#settle('canceled');
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#stop().finally(() => {
      this.#stopping = undefined;
    });
    return this.#stopping;
  }

  kill(): void {
    this.retire();
    this.#run?.kill();
  }

  /** False if the program does not run. */
  signal(signal: NodeJS.Signals): boolean {
    if (this.state.sub !== 'running') return false;
    this.#run?.signal(signal);
    return true;
  }

  /** Resolves when all output so far has been passed on. */
  read(): Promise<unknown> {
    return Promise.all(this.#open.map((run) => run.read));
  }

  note(text: string): void {
    this.#remember(`${this.#name}: ${text}`);
  }

  #remember(line: string): void {
    if (this.#journal.push(line) >= 2 * JOURNAL_LINES) this.#journal.splice(0, JOURNAL_LINES);
  }

  #become(state: Partial<Live> & Pick<Live, 'active' | 'sub'>, note: string): void {
    const { invocation, result, restarts } = this.state;
    this.state = { invocation, result, restarts, ...state };
    this.note(note);
    this.#deps.changed(note);
  }

  #settle(result: string): void {
    this.#attempt.resolve(result);
    this.#attempt = Promise.withResolvers();
  }

  async #stop(): Promise<void> {
    this.retire();
    const { signal, timeoutMs } = this.program.stop;
    const over = new AbortController();
    let isLate = false;
    const run = this.#run;
    if (run !== undefined) {
      this.#become({ ...this.state, active: 'deactivating', sub: 'stop-sigterm' }, `stopping (${signal})`);
      run.stop(signal);
    }
    this.#deps.clock.sleep(timeoutMs, over.signal).then(
      () => {
        isLate = this.#run !== undefined;
        this.#run?.kill();
      },
      () => undefined,
    );
    await this.#supervision;
    over.abort();
    if (this.state.active === 'inactive' || this.state.active === 'failed') return;
    const note = isLate ? `killed, because it had not stopped ${timeoutMs} ms after ${signal}` : 'stopped';
    this.#become({ active: 'inactive', sub: 'dead', result: isLate ? 'timeout' : 'success' }, note);
  }

  async #command(argv: readonly string[], began: (pid: number) => void): Promise<Ending> {
    const output = (stream: Stream, line: string): unknown => {
      if (line.trim() !== '') this.#remember(line);
      return this.#deps.output(stream, line);
    };
    const run = await startRun(argv, this.program, output).catch(reasonOf);
    if (typeof run === 'string') return { result: 'exit-code', note: run };
    this.#run = run;
    if (this.#open.push(run) > OPEN_RUNS) this.#open.shift()?.close();
    // A stop came while it was being started, and found nothing to signal.
    if (this.#wanted.signal.aborted) run.kill();
    else began(run.pid);
    const exit = await run.ended;
    this.#run = undefined;
    return { ...endingOf(exit), exitCode: exitCodeOf(exit) };
  }

  async #once(wanted: AbortSignal): Promise<Ending> {
    this.program = this.#deps.read() ?? this.program;
    const invocation = `${Date.now().toString(16)}${Math.random().toString(16).slice(2)}`;
    const { restarts } = this.state;
    this.state = { active: 'activating', sub: 'start', invocation, result: 'success', restarts };
    for (const argv of this.program.before ?? []) {
      const began = (): void =>
        this.#become({ active: 'activating', sub: 'start-pre' }, `running ${argv[0]} first`);
      const { result, note } = await this.#command(argv, began);
      if (result !== 'success' || wanted.aborted) return { result, note: `${argv[0]}: ${note}` };
    }
    // Rounded up, since the clock counts whole ms and the program's file may have been written in this one.
    const startedAt = this.#deps.clock.now().wall + 1;
    return this.#command(this.program.argv, (mainPid) => {
      this.#become({ active: 'active', sub: 'running', mainPid, startedAt }, `started (pid ${mainPid})`);
      this.#settle('done');
    });
  }

  /** Like systemd, keeps the start time of the last run until the unit is inactive or has failed. */
  #since(): Pick<Live, 'startedAt'> {
    const { startedAt } = this.state;
    return startedAt === undefined ? {} : { startedAt };
  }

  /** Records an exit that no restart follows. */
  #rest({ result, note, ...code }: Ending): void {
    if (result === 'success')
      this.#become({ ...this.#since(), ...code, active: 'active', sub: 'exited' }, note);
    else this.#become({ ...code, active: 'failed', sub: 'failed', result }, note);
    this.#settle('failed');
  }

  async #supervise(wanted: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    for (let delayMs = 0; !wanted.aborted;) {
      const began = clock.now().mono;
      const ending = await this.#once(wanted);
      if (this.#stopping !== undefined) return;
      const { policy, backoffMs, maxBackoffMs } = this.program.restart;
      const isAgain = policy === 'always' || (policy === 'on_failure' && ending.result !== 'success');
      if (!isAgain || wanted.aborted) return this.#rest(ending);
      const isFirst = delayMs === 0 || clock.now().mono - began >= forgetAfterMs;
      delayMs = isFirst
        ? backoffMs
        : Math.max(backoffMs, doublingMs({ firstMs: delayMs, capMs: maxBackoffMs }, 2));
      const slept = clock.sleep(delayMs, wanted).catch(() => undefined);
      const note = `${ending.note}; starts again in ${delayMs} ms`;
      this.#become(
        { ...this.#since(), active: 'activating', sub: 'auto-restart', result: ending.result },
        note,
      );
      this.#settle('failed');
      await slept;
      if (!wanted.aborted) this.state = { ...this.state, restarts: this.state.restarts + 1 };
    }
  }
}
