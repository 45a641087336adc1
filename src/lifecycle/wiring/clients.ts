/** Builds the client registry, access control and CLIENT PAUSE. */

import { AclLog } from '../../acceptor/acl/acl-log.js';
import { Users } from '../../acceptor/acl/users.js';
import { Access } from '../../acceptor/clients/access.js';
import { Blocked } from '../../acceptor/clients/blocked.js';
import { Clients } from '../../acceptor/clients/clients.js';
import { Misses } from '../../acceptor/clients/misses.js';
import { Monitors } from '../../acceptor/clients/monitor/monitors.js';
import type { ClientParts } from '../../acceptor/clients/parts.js';
import { Pause } from '../../acceptor/clients/pause.js';
import type { Connection } from '../../acceptor/connection/connection.js';
import { PAUSED } from '../../acceptor/connection/special-states.js';
import type { Environment } from '../../acceptor/environment.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import { CONN_AUTHENTICATED } from '../../engine/layout/connection.js';

/** `describe` returns a connection's CLIENT LIST line, for ACL LOG. */
export function makeClientParts(
  { config, log, now, toWallClock, elapsed, acceptor, gate }: Environment & RequestParts & SchedulingParts,
  describe: (connection: Connection) => string,
): ClientParts {
  const users = new Users(config);
  const clients = new Clients(config, users, log, elapsed);
  clients.isAuthenticated = (connection) => (acceptor.records.flags(connection) & CONN_AUTHENTICATED) !== 0;
  clients.inputLimitOf = (connection) => acceptor.readAhead.limitOf(connection);
  const access = new Access({
    acceptor,
    users,
    log: new AclLog(() => config.current.acllogMaxLen, now),
    describe,
  });
  config.describe('user', (elsewhere) => users.lines(elsewhere.flat()));
  const blocked = new Blocked();
  const pause = new Pause({
    blocked,
    now: elapsed,
    onChange: (mode) => {
      acceptor.states.set(PAUSED, mode !== undefined);
      gate.set({ isPaused: mode !== undefined });
      acceptor.pauseAll(mode === 'all');
    },
  });
  const monitors = new Monitors(acceptor, clients, () => toWallClock(now()));
  return { clients, access, monitors, pause, blocked, misses: new Misses(config, clients, acceptor.records) };
}
