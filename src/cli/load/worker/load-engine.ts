/** Instantiates the load engine's Wasm module and types its exports. One instance per thread. */

import { readFileSync } from 'node:fs';
import { bufferOf, lacksMemory, MEMORIES_GROW } from '../../../base/system/growing-memory.js';

/** See engine/index.ts. Times are microseconds since the run began. */
export interface LoadEngineExports {
  allocate(bytes: number): number;
  seedRandom(seed: bigint): void;
  initRun(
    protocol: number,
    pipeline: number,
    openLoop: number,
    clustered: number,
    verified: number,
    misses: number,
    timeoutMicros: number,
    preloadOperation: number,
  ): void;
  initConnectionsFor(connections: number, maxPipeline: number): void;
  initKeys(kind: number, keys: number, a: number, b: number, thread: number, threads: number, own: number): void;
  initProgram(
    prefixBytes: number,
    digits: number,
    verify: number,
    largest: number,
    thread: number,
    threads: number,
  ): number;
  initOperations(count: number): number;
  initRecorder(operations: number): void;
  initValues(tag: bigint, sizeByKey: number): void;
  setValueRange(least: number, most: number): void;
  setValueLogRange(least: number, most: number): void;
  setValueList(entries: number): number;
  setValueFiles(at: number, bytes: number, starts: number, wholeFiles: number): void;
  initVerify(places: number): void;
  initSchedule(phases: number, poisson: number, first: number): number;
  startSchedule(): void;
  advanceSchedule(): void;
  dueUntil(time: number): number;
  slotTable(): number;
  measure(from: number, to: number, requests: number): void;
  startPreload(): void;
  endPreload(): void;
  endRun(): void;

  opened(connection: number, node: number, setup: number, time: number): void;
  isReady(connection: number): number;
  setNode(connection: number, node: number): void;
  setBlocked(connection: number, blocked: number): void;
  dropped(connection: number, why: number, time: number): number;
  closed(connection: number, time: number): void;
  received(connection: number, at: number, length: number, time: number): number;
  receivedEnd(connection: number, time: number): number;
  receivedDatagram(connection: number, id: number, at: number, length: number, time: number): void;
  awaits(connection: number, id: number): number;
  fill(connection: number, time: number): number;
  begin(time: number): number;
  drain(time: number): number;
  dirty(i: number): number;
  assignWaiting(): number;
  useJobs(nodes: number): void;
  forgetDirty(): void;
  build(connection: number, out: number, capacity: number): number;
  hasUnbuilt(connection: number): number;
  findTimedOut(from: number, time: number): number;

  useGivenRequests(): void;
  setNow(time: number): void;
  give(
    connection: number,
    id: number,
    operation: number,
    bytes: number,
    intended: number,
    measured: number,
    counted: number,
    fill: number,
    probe: number,
  ): void;
  switchDatabase(connection: number, database: number): number;
  pending(connection: number): number;
  nodeOfKey(key: number, length: number): number;
  writeFiller(to: number, bytes: number, key: number): void;
  drawValueSize(key: number): number;
  record(operation: number, which: number, micros: number): void;

  outstanding(): number;
  preloadedKeys(): number;
  nextDue(): number;
  remainingRequests(): number;
  checkedValues(): number;
  unsentRequests(): number;
  datagramCount(which: number): number;
  countersOf(operation: number): number;
  drainHistogram(operation: number, which: number, to: number): number;
  cellCount(): number;

  // Exported for unit tests.
  drawKey(): bigint;
  drawOperation(): number;
  initZipf(exponent: number): void;
  zipfRank(n: bigint): bigint;
  scramble(rank: bigint, n: bigint): bigint;
  slotOf(key: number, length: number): number;
}

/** Called for a failed request. `kind` is a FAIL_... code; `text` is the server's reply or the key. */
export type OnFailed = (connection: number, kind: number, operation: number, text: string) => void;

/** The host's side of engine/given.ts. */
export interface RequestSource {
  write(id: number, at: number): number;
  onOutcome(id: number, outcome: number, valueBytes: number): boolean;
}

/**
 * 4 GiB of address space, into which the memory grows. It is not shared, because sockets read and write it directly,
 * which Node.js guarantees only for non-shared memory.
 */
const PAGES = 65536;
/** `initialMemory` in asconfig.load.json. */
const FIRST_PAGES = 16;
/** Error texts are truncated to this many bytes. */
const TEXT_MAX = 200;

/** Compiles the module, which the build puts beside the program. */
export function compileLoadEngine(): WebAssembly.Module {
  return new WebAssembly.Module(readFileSync(new URL('../../../load-engine.wasm', import.meta.url)));
}

export class LoadEngine {
  readonly exports: LoadEngineExports;
  /** A Buffer, because a socket would wrap any other view in one. */
  readonly bytes: Buffer;
  readonly words: Uint32Array;
  readonly doubles: Float64Array;
  #source: RequestSource | undefined;

  constructor(module: WebAssembly.Module, onFailed: OnFailed) {
    const memory = new WebAssembly.Memory({ initial: MEMORIES_GROW ? FIRST_PAGES : PAGES, maximum: PAGES });
    const buffer = bufferOf(memory);
    this.bytes = Buffer.from(buffer);
    this.words = new Uint32Array(buffer);
    this.doubles = new Float64Array(buffer);
    const failed = (connection: number, kind: number, operation: number, text: number, length: number) =>
      onFailed(connection, kind, operation, this.#text(text >>> 0, length));
    const abort = () => {
      throw new Error('the load engine has failed');
    };
    const write = (id: number, at: number) => this.#source?.write(id, at >>> 0);
    const outcome = (id: number, code: number, bytes: number) => this.#source?.onOutcome(id, code, bytes >>> 0);
    const instance = new WebAssembly.Instance(module, { env: { memory, abort, lacksMemory, failed, write, outcome } });
    this.exports = instance.exports as unknown as LoadEngineExports;
  }

  /** From now on the engine draws no requests itself. */
  takeRequestsFrom(source: RequestSource): void {
    this.#source = source;
    this.exports.useGivenRequests();
  }

  #text(at: number, length: number): string {
    return this.bytes.toString('latin1', at, at + Math.min(length, TEXT_MAX));
  }

  /** Copies bytes into the engine's memory permanently. Returns their address. */
  keep(bytes: Uint8Array): number {
    const at = this.exports.allocate(bytes.byteLength) >>> 0;
    this.bytes.set(bytes, at);
    return at;
  }
}
