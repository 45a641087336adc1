/** The segment files of a running store. The next one is made ready while the current one fills. */
import type { Disk, DiskFile, Done } from '../../log/disk.js';
import { SPARE_NAME } from '../../log/recover.js';
import { Spare } from '../../log/spare.js';
import { HEADER_BYTES, newHeader, segmentName } from './format.js';
import type { Recovered, Segment } from './recover.js';

export interface OpenSegment extends Segment {
  readonly file: DiskFile;
}

export class Segments {
  readonly #disk: Disk;
  readonly #segmentBytes: number;
  readonly #spare: Spare;
  readonly #sealed: Segment[];
  /** The current segment and the next. */
  readonly #open: OpenSegment[];
  #obsolete: number[];
  #isPreparing = false;

  constructor(disk: Disk, segmentBytes: number, { sealed, unsealed, obsolete }: Recovered) {
    this.#disk = disk;
    this.#segmentBytes = segmentBytes;
    this.#spare = new Spare(disk);
    this.#sealed = sealed;
    this.#open = unsealed.map((segment) => ({ ...segment, file: disk.open(segmentName(segment.sequence)) }));
    this.#obsolete = [...obsolete];
  }

  get current(): OpenSegment | undefined {
    return this.#open[0];
  }

  get hasNext(): boolean {
    return this.#open.length > 1;
  }

  get isPreparing(): boolean {
    return this.#isPreparing;
  }

  /** Bytes of the sealed segments. */
  get sealedBytes(): number {
    return this.#sealed.reduce((sum, { end, size }) => sum + Math.max(end, size), 0);
  }

  get diskBytes(): number {
    return this.#open.reduce((sum, { end, size }) => sum + Math.max(end, size), this.sealedBytes);
  }

  /** Adds an empty segment. It gets its name when it is durable. */
  prepare(done: Done): void {
    const end: Done = (error) => {
      this.#isPreparing = false;
      done(error);
    };
    this.#isPreparing = true;
    const shortage = attempt(() => {
      // A doomed attempt would fill the disk for its other users.
      if (this.#disk.freeBytes() < this.#segmentBytes) throw new Error('ENOSPC: no space left on device');
    });
    if (shortage !== undefined) end(shortage);
    else
      this.#spare.prepare(this.#segmentBytes, (error) =>
        error === undefined ? this.#putInPlace(this.#spare.take(), end) : end(error),
      );
  }

  #putInPlace(file: DiskFile, done: Done): void {
    const { bytes, ...header } = newHeader((this.current?.sequence ?? 0) + 1, this.#segmentBytes);
    const rename = (): void => {
      this.#disk.rename(SPARE_NAME, segmentName(header.sequence));
      this.#disk.syncDirectory();
    };
    const end: Done = (unwritten) => {
      const error = unwritten ?? attempt(rename);
      if (error === undefined) this.#open.push({ ...header, end: HEADER_BYTES, file });
      else file.close();
      done(error);
    };
    file.write(bytes, 0, (error) => (error === undefined ? file.datasync(end) : end(error)));
  }

  /** Call when the current segment's seal is durable. */
  advance(): void {
    const { file, ...segment } = this.#open.shift() as OpenSegment;
    file.close();
    this.#sealed.push(segment);
  }

  /** Call when the segments before `base` are no longer needed. */
  release(base: number): void {
    while ((this.#sealed[0]?.sequence ?? base) < base) this.#obsolete.push((this.#sealed.shift() as Segment).sequence);
  }

  /** Removes one obsolete file. Returns false if there was none. After an error it is left to the next start. */
  removeOne(): boolean {
    const sequence = this.#obsolete.shift();
    if (sequence !== undefined) attempt(() => this.#disk.remove(segmentName(sequence)));
    return sequence !== undefined;
  }

  /** Makes a running `prepare` end soon. */
  cancel(): void {
    this.#spare.cancel();
  }

  close(): void {
    for (const { file } of this.#open.splice(0)) file.close();
  }
}

function attempt(call: () => void): Error | undefined {
  try {
    call();
    return undefined;
  } catch (error) {
    return error as Error;
  }
}
