/**
 * Where the journal's rows are kept: in a stream or, for a user who may not use streams, in a string with the JSON of
 * the last few. The key's type decides, so that all processes use the same.
 */
import { isForbidden, replyOf } from '../../embed/cache-errors.js';
import type { Guard } from '../guard.js';

export type Row = readonly [id: string, fields: readonly [nonce: string, json: string]];

export const RECORDS_MAX = 10_000;
export const PAGE_ROWS = 500;
/** Each read fetches them all. */
const STRING_ROWS_MAX = 100;

const needsString = (error: unknown): boolean => isForbidden(error) || replyOf(error).startsWith('WRONGTYPE');

export function parseId(id: string): [epoch: string, count: number] {
  const dash = id.indexOf('-');
  return [id.slice(0, dash), Number(id.slice(dash + 1))];
}

export class Rows {
  readonly key: string;
  readonly #guard: Guard;
  /** The key was a string at the last read. */
  #isString = false;

  constructor(guard: Guard, key: string) {
    this.#guard = guard;
    this.key = key;
  }

  /** Begins with the row `first` if that is still there. */
  page(first: string | undefined): Promise<Row[]> {
    return this.#either(['XRANGE', this.key, first ?? '-', '+', 'COUNT', `${PAGE_ROWS}`], (rows) => {
      const start = rows.findIndex(([id]) => id === first);
      return rows.slice(Math.max(start, 0));
    });
  }

  /** It may fail, or do nothing, if another process has just created the key. */
  async create(row: Row): Promise<void> {
    const words = ['SET', this.key, JSON.stringify([row]), 'NX'];
    await this.#either(['XADD', this.key, row[0], ...row[1]], () => this.#guard.send(words));
  }

  /** Returns false if the key is missing. */
  async append(fields: Row[1]): Promise<boolean> {
    const words = ['XADD', this.key, 'NOMKSTREAM', 'MAXLEN', '~', `${RECORDS_MAX}`, '*', ...fields];
    return (await this.#either(words, (rows) => this.#appendToString(rows, fields))) !== null;
  }

  /** A full server allows it. */
  async drop(): Promise<void> {
    await this.#guard.send(['UNLINK', this.key]);
  }

  async #either<T>(onStream: readonly string[], onString: (rows: Row[]) => T | Promise<T>): Promise<T> {
    let refusal: unknown;
    try {
      if (!this.#isString) return (await this.#guard.sendOptional(onStream)) as T;
    } catch (error) {
      if (!needsString(error)) throw error;
      refusal = error;
    }
    // For a user who may only read a stream, the refusal says more than the WRONGTYPE.
    return onString(await this.#readString().catch((error: unknown) => Promise.reject(refusal ?? error)));
  }

  async #readString(): Promise<Row[]> {
    this.#isString = false;
    const text = (await this.#guard.send(['GET', this.key])) as string | null;
    this.#isString = text !== null;
    return JSON.parse(text ?? '[]');
  }

  /** Null if the key is missing. */
  async #appendToString(known: Row[], fields: Row[1]): Promise<unknown> {
    for (let rows = known; rows.length !== 0; rows = await this.#readString()) {
      const [epoch, count] = parseId((rows.at(-1) as Row)[0]);
      const next = [...rows.slice(1 - STRING_ROWS_MAX), [`${epoch}-${count + 1}`, fields]];
      const reply = await this.#guard.send(['SET', this.key, JSON.stringify(next), 'IFEQ', JSON.stringify(rows)]);
      if (reply !== null) return reply;
    }
    return null;
  }
}
