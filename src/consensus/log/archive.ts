/**
 * The applied entries that a log in memory keeps for nodes that lag. They are copied into blocks that are reused,
 * because the garbage collector would trace long-lived entries again and again, and free their buffers late.
 */
import { entryBytes } from '../own-bytes.js';
import { ENTRY_COMMANDS, type Entry } from '../raft/entry.js';

/** A block has this share of the tail, within the limit. Only a larger entry gets a buffer of its own. */
const BLOCKS = 8;
const BLOCK_BYTES_MAX = 1024 * 1024;
/** An entry's length comes before its data. */
const HEAD_BYTES = 4;
const SPARE_BLOCKS_MAX = 2;

/** Consecutive entries of one term and kind. */
interface Block {
  readonly first: number;
  readonly term: number;
  readonly kind: Entry['kind'];
  readonly bytes: Buffer;
  count: number;
  end: number;
}

export class Archive {
  /** Oldest first. */
  readonly #blocks: Block[] = [];
  readonly #spare: Buffer[] = [];
  /** The memory of the blocks in use. */
  bytes = 0;
  readonly #blockBytes: number;

  constructor(tailBytes: number) {
    this.#blockBytes = Math.min(BLOCK_BYTES_MAX, Math.floor(tailBytes / BLOCKS));
  }

  /** The index of the last entry in the oldest block; undefined if there is none. */
  get oldestEnd(): number | undefined {
    const block = this.#blocks[0];
    return block && block.first + block.count - 1;
  }

  /** The entry must follow the last one. */
  add({ index, term, kind, data }: Entry): void {
    const size = HEAD_BYTES + data.length;
    let block = this.#blocks.at(-1);
    if (block?.term !== term || block.kind !== kind || block.end + size > block.bytes.length) {
      const isUsual = kind === ENTRY_COMMANDS && size <= this.#blockBytes;
      const bytes = (isUsual && this.#spare.pop()) || Buffer.allocUnsafeSlow(isUsual ? this.#blockBytes : size);
      block = { first: index, term, kind, bytes, count: 0, end: 0 };
      this.#blocks.push(block);
      this.bytes += bytes.length;
    }
    block.bytes.writeUInt32LE(data.length, block.end);
    block.bytes.set(data, block.end + HEAD_BYTES);
    block.end += size;
    block.count++;
  }

  /** Removes the oldest block. */
  shift(): void {
    const { bytes } = this.#blocks.shift() as Block;
    this.bytes -= bytes.length;
    if (bytes.length === this.#blockBytes && this.#spare.length < SPARE_BLOCKS_MAX) this.#spare.push(bytes);
  }

  term(index: number): number {
    return this.#blockOf(index).term;
  }

  /** Copies of at least one of the entries `from` to `to`: as many as their block has and `maxBytes` allows. */
  read(from: number, to: number, maxBytes: number): Entry[] {
    const { first, count, term, kind, bytes } = this.#blockOf(from);
    const entries: Entry[] = [];
    let left = maxBytes;
    for (let index = first, at = 0; index < first + count && index <= to && (left > 0 || index <= from); index++) {
      const start = at + HEAD_BYTES;
      at = start + bytes.readUInt32LE(at);
      if (index < from) continue;
      const data = entryBytes(at - start);
      bytes.copy(data, 0, start, at);
      entries.push({ index, term, kind, data });
      left -= data.length;
    }
    return entries;
  }

  #blockOf(index: number): Block {
    return this.#blocks.findLast(({ first }) => first <= index) as Block;
  }
}
