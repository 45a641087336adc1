/** The parts that deliver published messages. */

import type { Posts } from './posts.js';
import type { Publisher } from './publisher.js';
import type { PubSub } from './registry.js';

export interface PubSubParts {
  readonly pubsub: PubSub;
  readonly publisher: Publisher;
  readonly posts: Posts;
}
