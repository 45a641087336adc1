/** DEBUG SHARD (not in Redis): injects a shard failure to test recovery. */

import { ownValue } from '../../base/own.js';
import { ORDER_THROW, ORDER_TRAP } from '../../engine/layout/control.js';
import { Failure, OK } from '../../message/value.js';
import type { Answer, CommandContext } from '../../clients/handler.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import { integerOf, SYNTAX_ERROR } from '../../request/arguments.js';

const ORDERS: Readonly<Record<string, number>> = { throw: ORDER_THROW, trap: ORDER_TRAP };

/**
 * `number THROW|TRAP [DIRECT]`. THROW fails between commands; TRAP fails as if in the middle of a write. The failure
 * happens on the shard's thread or, with DIRECT, the next time the acceptor runs requests on the locked shard.
 */
export function failShard({ server }: CommandContext<RequestParts>, words: readonly string[]): Answer {
  const [shard, how = '', where] = words;
  const port = server.ports[integerOf(shard)];
  const order = ownValue(ORDERS, how.toLowerCase());
  if (port === undefined) return new Failure(`ERR there is no shard ${shard}`);
  if (order === undefined || (where !== undefined && where.toLowerCase() !== 'direct')) return SYNTAX_ERROR;
  port.order(order, where === undefined ? 'ring' : 'direct');
  return OK;
}
