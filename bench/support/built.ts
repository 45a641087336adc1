/** Re-exports ringshard internals from dist, so that benchmarks measure the built code. */
export { ShardPort } from '../../dist/acceptor/shards/shard-port.js';
export { shardOfSlot, slotOf } from '../../dist/base/slots.js';
export { DiskLog, openLog } from '../../dist/consensus/log/disk-log.js';
export { NodeDisk } from '../../dist/consensus/log/node-disk.js';
export { CONN_AUTHENTICATED, FRAMED_ALL } from '../../dist/engine/layout/connection.js';
export { DIRECT_IN, DIRECT_OUT, DIRECT_OUT_SIZE } from '../../dist/engine/layout/memory.js';
export { POLICY_NONE } from '../../dist/engine/layout/policy.js';
export {
  REPLY_BYTES,
  REPLY_CONNECTION,
  REPLY_COUNT,
  REPLY_FLAGS,
  REPLY_HEADER,
  REPLY_LAST,
} from '../../dist/engine/layout/reply.js';
export { RING_PAD } from '../../dist/engine/layout/ring.js';
export { compileLoadEngine, LoadEngine } from '../../dist/load/worker/load-engine.js';
export { ENTRY_COMMANDS, type Entry } from '../../dist/raft/entry.js';
export { Doorbell } from '../../dist/ring/doorbell.js';
export { RingConsumer, type RingMemory, RingProducer, recordSize } from '../../dist/ring/ring.js';
export { DOORBELL, nextExpiry } from '../../dist/ring/shard-rings.js';
export { ShardPool } from '../../dist/shard/pool.js';
export { Engine, reserveMemory } from '../../dist/wasm/engine.js';
export { compileEngine } from '../../dist/wasm/load.js';
export { writeTables } from '../../dist/wasm/tables.js';
