/** The stream in which the journal's rows are kept. */
import { replyOf } from '../../embed/cache-errors.js';
import type { Guard } from '../guard.js';

export type Row = readonly [id: string, fields: readonly [nonce: string, json: string]];

export const RECORDS_MAX = 10_000;
export const PAGE_ROWS = 500;

export function parseId(id: string): [epoch: string, count: number] {
  const dash = id.indexOf('-');
  return [id.slice(0, dash), Number(id.slice(dash + 1))];
}

export class Rows {
  readonly key: string;
  readonly #guard: Guard;

  constructor(guard: Guard, key: string) {
    this.#guard = guard;
    this.key = key;
  }

  /** Begins with the row `first` if that is still there. */
  async page(first: string | undefined): Promise<Row[]> {
    return ((await this.#send(['XRANGE', this.key, first ?? '-', '+', 'COUNT', `${PAGE_ROWS}`])) ?? []) as Row[];
  }

  /** It may fail if another process has just created the key. */
  async create(row: Row): Promise<void> {
    await this.#guard.send(['XADD', this.key, row[0], ...row[1]]);
  }

  /** Returns false if the key is missing. */
  async append(fields: Row[1]): Promise<boolean> {
    const words = ['XADD', this.key, 'NOMKSTREAM', 'MAXLEN', '~', `${RECORDS_MAX}`, '*', ...fields];
    return (await this.#send(words)) !== null;
  }

  /** A full server allows it. */
  async drop(): Promise<void> {
    await this.#guard.send(['UNLINK', this.key]);
  }

  /** A key of another type, such as the string that 0.5.0 may have left, is a lost journal. The reply is null then. */
  async #send(words: readonly string[]): Promise<unknown> {
    try {
      return await this.#guard.send(words);
    } catch (error) {
      if (!replyOf(error).startsWith('WRONGTYPE')) throw error;
      await this.drop();
      return null;
    }
  }
}
