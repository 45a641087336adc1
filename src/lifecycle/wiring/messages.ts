/** Builds everything that pushes messages to clients: pub/sub, keyspace notifications and tracking. */

import type { ClientParts } from '../../acceptor/clients/parts.js';
import type { TrackingParts } from '../../acceptor/clients/tracking/parts.js';
import { Tracking } from '../../acceptor/clients/tracking/tracking.js';
import { BlockAllocator } from '../../acceptor/connection/long-text.js';
import { KEY_EVENTS } from '../../acceptor/connection/special-states.js';
import type { Environment } from '../../acceptor/environment.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import { KeyNotes } from '../../acceptor/pubsub/key-events/key-notes.js';
import { KeyspaceNotifications } from '../../acceptor/pubsub/key-events/notifications.js';
import type { PubSubParts } from '../../acceptor/pubsub/parts.js';
import { Posts } from '../../acceptor/pubsub/posts.js';
import { Publisher } from '../../acceptor/pubsub/publisher.js';
import { PubSubRegistry } from '../../acceptor/pubsub/registry.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import { commandId } from '../../config/commands/table.js';
import { PROTOCOL_RESP3 } from '../../engine/layout/batch.js';
import { noteClasses } from '../../rings/shard-rings.js';

const PING = commandId('ping');

export function makeMessageParts(
  parts: Environment & SchedulingParts & RequestParts & ClientParts,
): PubSubParts & TrackingParts {
  const { config, acceptor, dispatcher, internal, ports, clients, slices } = parts;
  const posts = new Posts((connection) => clients.checkPubSubLimit(connection));
  const pubsub = new PubSubRegistry(posts);
  const publisher = new Publisher(pubsub);
  const notifications = new KeyspaceNotifications(pubsub);
  const tracking = new Tracking({
    posts,
    allocator: new BlockAllocator(acceptor.engine),
    clientOf: (connection) => clients.find(connection),
    connection: (id) => acceptor.connections[id],
    clientById: (id) => clients.byId(id),
    isResp3: ({ connection }) => acceptor.records.protocol(connection) === PROTOCOL_RESP3,
    maxKeys: () => config.current.trackingTableMaxKeys,
    onClasses: () => keyNotes.update(),
  });
  config.on('tracking-table-max-keys', () => queueMicrotask(() => void slices.run(tracking.trim())));
  const keyNotes = new KeyNotes([notifications, tracking], () => {
    acceptor.states.set(KEY_EVENTS, keyNotes.classes !== 0);
    dispatcher.awaited.listen('key notes', keyNotes.classes !== 0);
    for (const { engine, shard } of ports) {
      noteClasses(engine.words).set(keyNotes.classes);
      // Waiting for this reply collects the notes that the shard is still writing.
      if (keyNotes.classes === 0) void internal.call(shard, PING, []);
    }
  });
  notifications.configure(config.current.notifyKeyspaceEvents);
  config.on('notify-keyspace-events', (letters) => {
    notifications.configure(letters);
    keyNotes.update();
  });
  return { pubsub, publisher, posts, notifications, keyNotes, tracking };
}
