/**
 * The *journal* is a stream of an application's revalidations, which each process reads up to its end before it serves
 * an entry. The server's tags cannot do its job: Next.js names an entry's tags only after rendering it, names those of a
 * path only when it reads, and keeps the build's pages on disk.
 *
 * An entry has a *stamp*: the id of the last record that was known when its rendering began. It is valid only for a
 * process that has read all records since. So a journal that is evicted, trimmed or lost causes misses, not old values.
 *
 * An id is `epoch-count`. The epoch is random and above any time, so XADD's `*` counts on from it without a clock.
 */
import { randomInt, randomUUID } from 'node:crypto';
import type { Guard } from '../guard.js';
import { localNow, ServerClock } from './clock.js';
import { type Freshness, type Revalidation, TagHistory } from './history.js';
import { PAGE_ROWS, parseId, type Row, Rows } from './rows.js';

export interface JournalRecord {
  readonly revalidations: readonly Revalidation[];
  /** By the server's clock. */
  readonly time: number;
  /** Set if the record only says which pages of this build are outdated. */
  readonly build?: string;
  /** Set if it names all of those. */
  readonly isCheckpoint?: boolean;
}

export interface JournalReader {
  read(record: JournalRecord): void;
  /** Records are missing, up to this time. */
  missed(until: number): void;
}

const EPOCHS_MAX = 100;
/** Each read gets the last record again, so a longer one is followed by an empty one. */
const LAST_RECORD_CHARS_MAX = 500;
const EMPTY = { revalidations: [] };

/** Its asynchronous methods must not overlap. */
export class Journal {
  readonly clock = new ServerClock();
  reader: JournalReader | undefined;
  readonly #guard: Guard;
  readonly #rows: Rows;
  #history = new TagHistory();
  /** The position of each epoch's count 0. There are several if processes have created the journal at the same time. */
  readonly #origins = new Map<string, number>();
  /** The last count that was read of each epoch, also in lost journals. */
  readonly #counts = new Map<string, number>();
  #last: Row | undefined;
  /** Of `#last`. Positions count the records that were read without a gap. */
  #position = -1;
  #isFirstRead = true;

  constructor(guard: Guard, key: string) {
    this.#guard = guard;
    this.#rows = new Rows(guard, key);
  }

  get isOpen(): boolean {
    return this.#last !== undefined;
  }

  stampAt(localTime: number): string | undefined {
    return this.#history.stampAt(localTime);
  }

  /** Undefined if the stamp's record has not been read. */
  judge(stamp: string, tags: readonly string[]): Freshness | undefined {
    const [epoch, count] = parseId(stamp);
    const position = (this.#origins.get(epoch) ?? Infinity) + count;
    return position > this.#position ? undefined : this.#history.judge(position, tags, this.clock.now());
  }

  /** Reads all new records, and creates the journal if it is missing. */
  async read(): Promise<void> {
    try {
      let [rows] = await Promise.all([this.#page(), this.clock.adjust(this.#guard)]);
      for (;;) {
        if (this.#last !== undefined && rows[0]?.[1][0] !== this.#last[1][0]) this.#forget();
        if (this.#last === undefined) rows = await this.#open();
        for (const row of rows.slice(1)) this.#take(row);
        if (rows.length > 1) this.#history.reach(localNow(), (rows.at(-1) as Row)[0]);
        if (rows.length < PAGE_ROWS) return;
        rows = await this.#page();
      }
    } finally {
      this.#isFirstRead = false;
    }
  }

  async append(record: Omit<JournalRecord, 'time'>): Promise<void> {
    const fields = this.#fieldsOf(record);
    if (!(await this.#rows.append(fields))) {
      await this.read();
      if (!(await this.#rows.append(fields))) throw this.#evictedError();
    }
    if (fields[1].length > LAST_RECORD_CHARS_MAX) await this.append(EMPTY);
  }

  /** Expires all entries. */
  drop(): Promise<void> {
    return this.#rows.drop();
  }

  #evictedError(): Error {
    return new Error(`${this.#rows.key} was evicted as soon as it was written`);
  }

  /** The nonce tells a record from one with its id that was written after a restore. */
  #fieldsOf(record: Omit<JournalRecord, 'time'>): Row[1] {
    return [randomUUID().slice(-12), JSON.stringify({ ...record, time: Math.round(this.clock.now()) })];
  }

  #page(): Promise<Row[]> {
    return this.#rows.page(this.#last?.[0]);
  }

  #forget(): void {
    this.#history = new TagHistory();
    this.#origins.clear();
    this.#last = undefined;
    this.#position = -1;
    this.reader?.missed(Infinity);
  }

  /** Takes the first record, and returns the page that begins with it. */
  async #open(): Promise<Row[]> {
    let rows = await this.#page();
    if (rows[0] !== undefined && this.#wasRead(rows[0])) {
      // The server has gone back to an earlier state, with entries whose revalidations it has lost.
      await this.drop();
      rows = [];
    }
    if (rows.length === 0) rows = await this.#create();
    const first = rows[0] as Row;
    // Earlier records have been trimmed, or were in a journal that is lost.
    this.reader?.missed(JSON.parse(first[1][1]).time);
    this.#take(first);
    this.#history.reach(this.#isFirstRead ? -Infinity : localNow(), first[0]);
    return rows;
  }

  async #create(): Promise<Row[]> {
    const id = `${2 ** 52 + randomInt(2 ** 47)}-0`;
    let failure: unknown = this.#evictedError();
    // It fails if another process has just created the journal with a higher epoch.
    await this.#rows.create([id, this.#fieldsOf(EMPTY)]).catch((error) => {
      failure = error;
    });
    const rows = await this.#page();
    if (rows.length === 0) throw failure;
    return rows;
  }

  #wasRead([id]: Row): boolean {
    const [epoch, count] = parseId(id);
    return count <= (this.#counts.get(epoch) ?? -1);
  }

  #take(row: Row): void {
    const [epoch, count] = parseId(row[0]);
    const record: JournalRecord = JSON.parse(row[1][1]);
    this.#last = row;
    this.#origins.set(epoch, ++this.#position - count);
    this.#counts.set(epoch, count);
    if (this.#counts.size > EPOCHS_MAX) this.#counts.delete(this.#counts.keys().next().value as string);
    if (record.build === undefined)
      for (const revalidation of record.revalidations) this.#history.add(this.#position, revalidation, record.time);
    this.reader?.read(record);
  }
}
