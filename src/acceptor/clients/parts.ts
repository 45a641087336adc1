/** The parts that track connected clients, their users and what they wait for. */

import type { Access } from './access.js';
import type { Blocked } from './blocked.js';
import type { Clients } from './clients.js';
import type { Misses } from './misses.js';
import type { Monitors } from './monitor/monitors.js';
import type { Pause } from './pause.js';

export interface ClientParts {
  readonly clients: Clients;
  readonly access: Access;
  readonly monitors: Monitors;
  readonly pause: Pause;
  readonly blocked: Blocked;
  readonly misses: Misses;
}
