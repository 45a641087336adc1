import { expect, it } from 'vitest';
import { commandId } from '../../../src/config/commands/table.js';
import { BATCH_LOGGED, PROTOCOL_RESP2 } from '../../../src/engine/layout/batch.js';
import { MARK_SIZE, writeMark } from '../../../src/rings/messages/commit.js';
import { writeBatch } from '../../../src/rings/messages/frames.js';
import { RingConsumer, RingProducer } from '../../../src/rings/ring.js';
import { commitRing, replyRing, requestRing } from '../../../src/rings/shard-rings.js';
import { DutyCycle } from '../../../src/shards/duty-cycle.js';
import { FakeClock } from '../../support/fake-clock.js';
import { Stack } from '../../support/stack.js';

/** Bounds the stream, so that the test ends even if the shard starves its clients. */
const MARKS_MAX = 20_000;

/** A clock with a hook, through which the test commits another entry on every reading. */
class StreamClock extends FakeClock {
  marks = 0;
  onRead: () => void = () => {};
  override readonly elapsed = (): number => {
    this.onRead();
    return this.marks;
  };
}

it('does not starve requests under a continuous stream of commits', () => {
  const engine = new Stack({ dispatch: 'ring' }).shards[0] as Stack['shards'][number];
  const { words, bytes } = engine;
  const view = new DataView(bytes.buffer);
  const commits = new RingProducer(commitRing(words));
  const clock = new StreamClock();
  clock.onRead = () => {
    const at = clock.marks < MARKS_MAX ? commits.claim(MARK_SIZE) : -1;
    if (at < 0) return;
    writeMark(view, at, { index: ++clock.marks, timeMs: clock.now(), aheadMs: 0, databases: 16 });
    commits.commit(MARK_SIZE);
    commits.publish();
  };
  const requests = new RingProducer(requestRing(words));
  const header = { connection: 1, exchange: 1, flags: 0, database: 0, protocol: PROTOCOL_RESP2 };
  const batch = writeBatch(header, commandId('get'), [Buffer.from('key')], 0n);
  bytes.set(batch, requests.claim(batch.byteLength));
  requests.commit(batch.byteLength);
  requests.publish();
  clock.onRead();
  const cycle = new DutyCycle(engine, [engine.memory], clock);
  cycle.doWork();
  expect(new RingConsumer(replyRing(words)).hasMore()).toBe(true);
  expect(clock.marks).toBeLessThan(MARKS_MAX);
});

it('works longer on a logged job between pauses, unless a request arrives', () => {
  const engine = new Stack({ dispatch: 'ring' }).shards[0] as Stack['shards'][number];
  const send = (ring: typeof commitRing, flags: number, name: string, ...args: string[]) => {
    const header = { connection: 1 + flags, exchange: 1, flags, database: 0, protocol: PROTOCOL_RESP2 };
    const batch = writeBatch(
      header,
      commandId(name),
      args.map((arg) => Buffer.from(arg)),
      0n,
    );
    const producer = new RingProducer(ring(engine.words));
    engine.bytes.set(batch, producer.claim(batch.byteLength));
    producer.commit(batch.byteLength);
    producer.publish();
  };
  let ms = 0;
  let arrival = Number.POSITIVE_INFINITY;
  const elapsed = () => {
    ms += 1 / 16;
    if (ms === arrival) send(requestRing, 0, 'get', 'other');
    return ms;
  };
  const cycle = new DutyCycle(engine, [engine.memory], { now: new FakeClock().now, elapsed });
  const round = () => {
    const start = ms;
    cycle.doWork();
    expect(engine.exports.suspendedLogged()).toBe(1);
    return ms - start;
  };
  engine.exports.setJsonSlices(0, 100);
  send(commitRing, BATCH_LOGGED, 'json.set', 'key', '$', JSON.stringify(Array(5000).fill(0)));
  round();
  expect(round()).toBeGreaterThan(2);
  arrival = ms + 0.5;
  expect(round()).toBeLessThan(1);
});
