/** The parts that observe reads and changes of keys. */
import type { KeyNotes } from '../../pubsub/key-events/key-notes.js';
import type { KeyspaceNotifications } from '../../pubsub/key-events/notifications.js';
import type { Tracking } from './tracking.js';

export interface TrackingParts {
  readonly keyNotes: KeyNotes;
  readonly notifications: KeyspaceNotifications;
  readonly tracking: Tracking;
}
