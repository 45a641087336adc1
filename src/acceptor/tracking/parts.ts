/** The parts that observe reads and changes of keys. */
import type { KeyNotes } from '../key-events/key-notes.js';
import type { Tracking } from './tracking.js';

export interface TrackingParts {
  readonly keyNotes: KeyNotes;
  readonly tracking: Tracking;
}
