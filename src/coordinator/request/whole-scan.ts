/**
 * A page of the engine's SCAN ends with its shard, and after a few thousand keys. But programs rely on Redis returning
 * all keys at once if COUNT is at least their number. Such a reply is joined from pages.
 */

const DEFAULT_COUNT = 10;
const HEAD = /^\*2\r\n\$\d+\r\n(\d+)\r\n\*(\d+)\r\n/;
const HEAD_MAX = 64;

const textOf = (word: unknown): string => (typeof word === 'object' ? '?' : String(word));

/** Takes the arguments of SCAN. The engine refuses invalid ones. */
export function countOfScan(words: readonly unknown[]): number {
  let count = DEFAULT_COUNT;
  for (let at = 1; at < words.length; at += 2)
    if (/^count$/i.test(textOf(words[at]))) count = Number(textOf(words[at + 1]));
  return count;
}

/** Whether a SCAN with these arguments returns all keys. `countKeys` gives their number in each shard. */
export function isWholeScan(words: readonly unknown[], countKeys: () => readonly number[]): boolean {
  return Number(textOf(words[0])) === 0 && countKeys().reduce((sum, keys) => sum + keys, 0) <= countOfScan(words);
}

export class JoinedPages {
  /** Where the next page begins. */
  cursor = '0';
  #keys = 0;
  readonly #lists: Buffer[] = [];

  /** Keeps a view of `page`, which must be no error. Returns whether there are more. */
  add(page: Buffer): boolean {
    const [head, cursor, keys] = HEAD.exec(page.toString('latin1', 0, HEAD_MAX)) as RegExpExecArray;
    this.cursor = cursor as string;
    this.#keys += Number(keys);
    this.#lists.push(page.subarray(head.length));
    return cursor !== '0';
  }

  get reply(): Buffer[] {
    return [Buffer.from(`*2\r\n$1\r\n0\r\n*${this.#keys}\r\n`), ...this.#lists];
  }
}
