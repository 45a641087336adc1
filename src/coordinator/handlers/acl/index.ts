/** The handlers of all ACL subcommands. */

import type { Handlers } from '../../../acceptor/clients/handler.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import { ACL_FILE_HANDLERS } from './file.js';
import { ACL_INSPECT_HANDLERS } from './inspect.js';
import { ACL_LOG_HANDLERS } from './log.js';
import { ACL_USER_HANDLERS } from './user.js';

type Parts = Environment & RequestParts & SchedulingParts & ClientParts;

export const ACL_HANDLERS: Handlers<Parts> = {
  ...ACL_INSPECT_HANDLERS,
  ...ACL_USER_HANDLERS,
  ...ACL_LOG_HANDLERS,
  ...ACL_FILE_HANDLERS,
};
