/** Re-exports ringshard internals from dist, so that benchmarks measure the built code. */
export { ShardPort } from '../../dist/acceptor/shards/shard-port.js';
export { shardOfSlot, slotOf } from '../../dist/base/slots.js';
export { compileLoadEngine, LoadEngine } from '../../dist/cli/load/worker/load-engine.js';
export { DiskLog, openLog } from '../../dist/consensus/log/disk-log.js';
export { NodeDisk } from '../../dist/consensus/log/node-disk.js';
export { ENTRY_COMMANDS, type Entry } from '../../dist/consensus/raft/entry.js';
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
export { Doorbell } from '../../dist/rings/doorbell.js';
export { RingConsumer, type RingMemory, RingProducer, recordSize } from '../../dist/rings/ring.js';
export { DOORBELL, nextExpiry } from '../../dist/rings/shard-rings.js';
export { ShardPool } from '../../dist/shards/pool.js';
export { Engine } from '../../dist/shards/wasm/engine.js';
export { compileEngine } from '../../dist/shards/wasm/load.js';
export { reserveMemory } from '../../dist/shards/wasm/memory.js';
export { writeTables } from '../../dist/shards/wasm/tables.js';
