/**
 * Runs a group's outgoing moves on its leader (docs/internals/partitioning.md). A move is never resumed: after any
 * failure, or on a new leader, it is rolled back unless the target has accepted it. A deposed leader may go on without
 * harm, because the two logs check each step (changes.ts).
 */
import { CANCELLED } from './changes.js';
import { Copy, type CopyLimits } from './copy.js';
import type { Claim, GroupId } from './map.js';
import type { BinExport, Clock, GroupLog, Target } from './ports.js';
import type { MoveReport } from './report.js';
import type { GroupState, Outgoing } from './state.js';

const REPORTS_KEPT = 16;

export interface MoverPorts {
  readonly log: GroupLog;
  readonly clock: Clock;
  readonly target: (group: GroupId) => Target;
  readonly export: (bins: readonly number[], hottestFirst: boolean) => Promise<BinExport>;
  /** Resolves when the group's nodes have finished their requests for the closing bins, or have had time enough. */
  readonly settle: (move: number) => Promise<void>;
  /** Runs `close` while no split transaction or script has a slot locked, or after `limitMs`. */
  readonly withoutLocks: (close: () => Promise<void>, limitMs: number) => Promise<void>;
  /** Bytes per second. */
  readonly rate: () => number;
  /** Whether a group has hardly any requests. */
  readonly isQuiet: (group: GroupId) => boolean;
  readonly onEnd: (report: MoveReport) => void;
}

interface Run {
  report: MoveReport;
  readonly limits: CopyLimits | undefined;
  copy?: Copy;
  /** When the bins closed, on the monotonic clock. */
  closedAt?: number;
}

export class Mover {
  /** Sums over all moves that have ended on this node. */
  readonly totals = { done: 0, failed: 0, sentKeys: 0, sentBytes: 0 };
  readonly #ports: MoverPorts;
  readonly #ended: MoveReport[] = [];
  #run: Run | undefined;
  #isRollingBack = false;

  constructor(ports: MoverPorts) {
    this.#ports = ports;
  }

  /** The latest moves, oldest first. */
  get reports(): MoveReport[] {
    return this.#run === undefined ? [...this.#ended] : [...this.#ended, this.#reportOf(this.#run)];
  }

  get isBusy(): boolean {
    return this.#run !== undefined || this.#ports.log.state?.outgoing !== undefined;
  }

  get #state(): GroupState {
    const { state } = this.#ports.log;
    if (state === undefined) throw new Error('this cluster is not partitioned');
    return state;
  }

  /** Resolves to the move's number once it is in the log. It then goes on by itself. `keys` is for the report. */
  async start(to: GroupId, bins: readonly number[], keys: number, limits?: CopyLimits): Promise<number> {
    const { id: from, exports } = this.#state;
    if (this.#run !== undefined) throw new Error(`group ${from} is already moving bins`);
    const number = exports + 1;
    const counts = { keys, sentKeys: 0, sentBytes: 0, startMs: this.#ports.clock.wall(), endMs: 0, heldMs: 0 };
    const run: Run = { report: { from, number, to, bins, phase: 'copying', error: '', ...counts }, limits };
    this.#run = run;
    try {
      await this.#ports.log.propose({ type: 'export', number, to, bins });
      void this.#complete(run, this.#outgoing(number));
      return number;
    } catch (error) {
      this.#run = undefined;
      throw error;
    }
  }

  /** Rolls back a move that nobody runs. Called periodically on the leader. */
  review(): void {
    const outgoing = this.#ports.log.state?.outgoing;
    if (outgoing !== undefined && this.#run === undefined) void this.#rollBack(outgoing.number);
  }

  #outgoing(number: number): Outgoing {
    const { outgoing } = this.#state;
    if (outgoing?.number !== number) throw new Error(CANCELLED);
    return outgoing;
  }

  async #complete(run: Run, outgoing: Outgoing): Promise<void> {
    const { log, clock, onEnd } = this.#ports;
    let error = 'the target has refused it';
    try {
      await this.#move(run, outgoing);
    } catch (failure) {
      error = log.state?.outgoing?.number === outgoing.number ? (failure as Error).message : CANCELLED;
      await this.#rollBack(outgoing.number);
    }
    const claim = log.state?.map.claims[outgoing.bins[0] as number] as Claim | undefined;
    const isDone = claim !== undefined && claim.epoch >= outgoing.epoch;
    const outcome = isDone ? ({ phase: 'done' } as const) : ({ phase: 'failed', error } as const);
    const report = { ...this.#reportOf(run), ...outcome, endMs: clock.wall() };
    this.#run = undefined;
    this.totals[report.phase]++;
    this.totals.sentKeys += report.sentKeys;
    this.totals.sentBytes += report.sentBytes;
    if (this.#ended.push(report) > REPORTS_KEPT) this.#ended.shift();
    onEnd(report);
  }

  async #move(run: Run, { number, to, bins, epoch }: Outgoing): Promise<void> {
    const { log, clock, rate, isQuiet, settle, withoutLocks } = this.#ports;
    const move = { from: this.#state.id, number };
    const target = this.#ports.target(to);
    const holdersUntil = clock.elapsed() + (run.limits?.holdersMs ?? Number.POSITIVE_INFINITY);
    const token = await target.begin({ ...move, bins, epoch });
    const source = await this.#ports.export(bins, run.limits !== undefined);
    try {
      run.copy = new Copy(source, clock, async (chunk) => {
        this.#outgoing(number);
        await target.load(token, chunk);
      });
      if (run.limits !== undefined) await run.copy.scanWithin(run.limits);
      else await run.copy.scan(rate, () => isQuiet(move.from) && isQuiet(to));
      await run.copy.catchUp();
      const close = async (): Promise<void> => {
        run.closedAt = clock.elapsed();
        await log.propose({ type: 'close', number });
        // A follower's write in flight would wait for a new holder of locks, and that holder may wait for this move.
        await settle(number);
      };
      await withoutLocks(close, Math.max(holdersUntil - clock.elapsed(), 0));
      // Few keys change from now on, or none. So the target stores the rest while this group commits the seal.
      await Promise.all([log.propose({ type: 'seal', number }), run.copy.drain()]);
      await run.copy.finish();
    } finally {
      source.close();
    }
    await log.propose({ type: 'finish', number, map: await target.decide(move, true) });
  }

  /** One attempt. `review` repeats it. */
  async #rollBack(number: number): Promise<void> {
    if (this.#isRollingBack) return;
    this.#isRollingBack = true;
    try {
      const { log, target } = this.#ports;
      const { to, phase } = this.#outgoing(number);
      const refuse = () => target(to).decide({ from: this.#state.id, number }, false);
      if (phase === 'sealed') await log.propose({ type: 'finish', number, map: await refuse() });
      else {
        await log.propose({ type: 'cancel', number });
        // Only a courtesy: the target gives up an import by itself.
        refuse().catch(() => {});
      }
    } catch {
      // The move is still in the state, or has ended in another way.
    } finally {
      this.#isRollingBack = false;
    }
  }

  #reportOf({ report, copy, closedAt }: Run): MoveReport {
    const { log, clock } = this.#ports;
    return {
      ...report,
      phase: log.state?.outgoing?.phase ?? report.phase,
      sentKeys: copy?.keys ?? 0,
      sentBytes: copy?.bytes ?? 0,
      ...(copy?.isCut === true && { isCut: true }),
      heldMs: closedAt === undefined ? 0 : clock.elapsed() - closedAt,
    };
  }
}
