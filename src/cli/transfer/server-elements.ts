/** Reads the hashes, sets and sorted sets of a running server page by page, so that no request blocks it for long. */

import { type Reply, ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import { type Element, scoredElement, writeElements } from '../../lifecycle/snapshot/rdb/elements.js';
import type { ExactKey } from '../../lifecycle/snapshot/rdb/snapshot-key.js';
import type { Link } from './link.js';

const SCANS = { hash: 'HSCAN', set: 'SSCAN', zset: 'ZSCAN' } as const;
/** Their COUNT. */
const COUNT = 256;
/** The reply of PEXPIRETIME, HPEXPIRETIME and PTTL for a missing key or field. */
export const GONE = -2;
const NO_VALUE = Buffer.alloc(0);

/** A key without its value. */
export type KeyHead = Omit<ExactKey, 'value'> & { readonly type: keyof typeof SCANS };

export function isScanned(type: string): type is KeyHead['type'] {
  return Object.hasOwn(SCANS, type);
}

interface Page {
  readonly head: KeyHead;
  /** The cursor of the next page; '0' if this is the last. */
  readonly next: string;
  readonly elements: readonly Element[];
}

/** Throws an error reply, except that it returns null if the key has another type. */
export function orNull(reply: Reply | undefined): Reply {
  if (!(reply instanceof ReplyError)) return reply ?? null;
  if (reply.code === 'WRONGTYPE') return null;
  throw reply;
}

export class ServerElements {
  readonly #link: Link;
  /** False once the server has turned out not to know HPEXPIRETIME. */
  #hasFieldExpiry = true;

  constructor(link: Link) {
    this.#link = link;
  }

  /** Yields the parts of the keys, in batches. A part may be empty, and parts may repeat an element. */
  async *read(heads: readonly KeyHead[]): AsyncGenerator<ExactKey[]> {
    const pages = await this.#pages(heads, '0');
    yield pages.filter(({ next }) => next === '0').map((page) => partOf(page, false));
    for (let page of pages.filter(({ next }) => next !== '0')) {
      yield [partOf(page, false)];
      while (page.next !== '0') {
        [page] = (await this.#pages([page.head], page.next)) as [Page];
        yield [partOf(page, true)];
      }
    }
  }

  async #pages(heads: readonly KeyHead[], cursor: string): Promise<Page[]> {
    const scans = heads.map(({ key, type }) => [SCANS[type], key, cursor, 'COUNT', COUNT]);
    const pages = (await this.#link.callAll(scans)).map((reply, i) => pageOf(heads[i] as KeyHead, reply));
    const asked = pages.filter(
      ({ head, elements }) => this.#hasFieldExpiry && head.type === 'hash' && elements.length !== 0,
    );
    const times = await this.#link.callAll(
      asked.map(({ head, elements }) => [
        'HPEXPIRETIME',
        head.key,
        'FIELDS',
        elements.length,
        ...elements.map(({ name }) => name),
      ]),
    );
    if (times[0] instanceof ReplyError && times[0].message.includes('unknown command')) {
      this.#hasFieldExpiry = false;
      return pages;
    }
    let next = 0;
    return pages.map((page) =>
      page === asked[next] ? withExpiries(page, orNull(times[next++]) as number[] | null) : page,
    );
  }
}

function pageOf(head: KeyHead, reply: Reply): Page {
  const [next, words] = (orNull(reply) as [Buffer, Buffer[]] | null) ?? ['0', []];
  const elements: Element[] = [];
  for (let i = 0; i < words.length;) {
    const name = words[i++] as Buffer;
    const value = head.type === 'set' ? NO_VALUE : (words[i++] as Buffer);
    if (head.type === 'zset') elements.push(scoredElement(name, Number(String(value).replace('inf', 'Infinity'))));
    else elements.push({ name, value, expiry: 0 });
  }
  return { head, next: String(next), elements };
}

function withExpiries(page: Page, times: readonly number[] | null): Page {
  const elements = page.elements.flatMap((element, i) => {
    const time = times?.[i] ?? GONE;
    return time === GONE ? [] : [{ ...element, expiry: Math.max(0, time) }];
  });
  return { ...page, elements };
}

function partOf({ head, next, elements }: Page, isNotFirst: boolean): ExactKey {
  return { ...head, value: writeElements(elements), isNotFirst, isNotLast: next !== '0' };
}
