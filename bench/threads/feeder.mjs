/**
 * Preloaded into a server, where it takes the place of the I/O thread and saturates the main thread. It never touches a
 * socket. While it has all its connections, it puts GETs for them into the ring: one half of them at a time, as two
 * threads would, and each half as soon as the other's replies appear. It spins, so the main thread never has to wake it.
 */
import { workerData } from 'node:worker_threads';
import {
  AcceptorBells,
  CONFIRM,
  CONFIRM_OUTPUT_BYTES,
  DATA,
  OPEN,
  Records,
  STOP,
} from '../../dist/acceptor/sockets/threads/records.js';
import { sleepThread } from '../../dist/base/system/sleep.js';
import { copyWords } from '../../dist/shards/wasm/copy.js';
import SHAPE from './shape.json' with { type: 'json' };

const HALF = SHAPE.connections / 2;
const IDLE_MS = 20;

/** As redis-benchmark sends it. */
const requestOf = (key) => `*2\r\n$3\r\nGET\r\n$16\r\nkey:${String(key).padStart(12, '0')}\r\n`;
const REQUEST_BYTES = requestOf(0).length;
const REQUEST_WORDS = Math.ceil(REQUEST_BYTES / 8);

class Feeder {
  #records = new Records(workerData.memory, 'thread');
  #bells = new AcceptorBells(workerData.bells);
  #requests = new BigInt64Array(SHAPE.keys * REQUEST_WORDS);
  #ids = [];
  /** Bytes of replies, by id. */
  #unconfirmed = [];
  #sent = 0;
  #answered = 0;

  run() {
    const bytes = Buffer.from(this.#requests.buffer);
    for (let key = 0; key < SHAPE.keys; key++) bytes.write(requestOf(key), key * REQUEST_WORDS * 8);
    for (;;) {
      this.#records.poll(this.#read);
      if (this.#ids.length < SHAPE.connections) sleepThread(IDLE_MS);
      else if (this.#sent - this.#answered <= HALF) {
        this.#publish();
        this.#addHalf();
      }
    }
  }

  #publish() {
    if (this.#records.publish()) this.#bells.ring(HALF);
  }

  #addHalf() {
    for (let i = 0; i < HALF; i++) {
      const at = this.#records.add(DATA, this.#ids[this.#sent++ % SHAPE.connections], REQUEST_BYTES, REQUEST_BYTES);
      const key = Math.floor(Math.random() * SHAPE.keys);
      copyWords(this.#records.words, at >> 3, this.#requests, key * REQUEST_WORDS, REQUEST_WORDS);
    }
  }

  #read = () => {
    while (this.#records.next()) {
      const { kind, id, value } = this.#records;
      if (kind === DATA) this.#takeReply(id, value);
      else if (kind === OPEN) this.#open(id);
      else if (kind === STOP) process.exit();
      else if (kind !== CONFIRM) this.#ids.length = 0;
    }
  };

  #open(id) {
    this.#ids.push(id);
    this.#unconfirmed[id] = 0;
    this.#sent = 0;
    this.#answered = 0;
  }

  #takeReply(id, bytes) {
    if (this.#answered++ % HALF === 0) this.#publish();
    this.#unconfirmed[id] += bytes;
    if (this.#unconfirmed[id] < CONFIRM_OUTPUT_BYTES) return;
    this.#records.add(CONFIRM, id, this.#unconfirmed[id], 0);
    this.#unconfirmed[id] = 0;
  }
}

if (workerData?.bells !== undefined) new Feeder().run();
