/** Gives a Stack the server's recovery from shard failures. A new duty cycle stands in for a new thread. */
import assert from 'node:assert/strict';
import { Logger } from '../../src/base/logger/index.js';
import { initShard } from '../../src/lifecycle/shard-settings.js';
import { Supervisor } from '../../src/lifecycle/supervisor.js';
import { DutyCycle } from '../../src/shards/duty-cycle.js';
import type { Engine } from '../../src/shards/wasm/engine.js';
import type { Stack } from './stack.js';

export function supervise(stack: Stack): Supervisor {
  const supervisor = new Supervisor({
    onLoss: () => {},
    ...stack,
    log: new Logger({ level: 'nothing', write: () => {} }),
    connections: () => stack.acceptor.connections,
    isReplica: () => false,
    empty: (shard) =>
      initShard(stack.shards[shard] as Engine, shard, stack.config, stack.engine.hashKey, stack.clock.now()),
    start: (shard) => {
      const engine = stack.shards[shard] as Engine;
      (stack.cycles as DutyCycle[])[shard] = new DutyCycle(
        engine,
        [stack.engine, ...stack.shards].map(({ memory }) => memory),
        stack.clock,
      );
    },
    restartLimit: () => Infinity,
    giveUp: (reason) => assert.fail(reason),
    now: stack.clock.now,
  });
  stack.dispatcher.onDirectFailure = (port, failure) => supervisor.onDirectFailure(port, failure);
  return supervisor;
}
