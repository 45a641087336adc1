/** ACL LOAD and ACL SAVE. */

import { formatAclFile } from '../../../acceptor/acl/acl-file.js';
import { textOf } from '../../../acceptor/acl/latin1.js';
import type { UserTable } from '../../../acceptor/acl/user-table.js';
import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { replaceFile } from '../../../base/files/replace-file.js';
import { systemErrorText } from '../../../config/index.js';
import { Failure, OK } from '../../../rings/messages/value.js';
import { disconnectRevoked } from './disconnect.js';
import { serialized } from './serialized.js';

type Parts = Environment & RequestParts & SchedulingParts & ClientParts;

const NO_FILE = new Failure(
  'ERR This Redis instance is not configured to use an ACL file. You may want to specify users via the ACL SETUSER ' +
    'command and then issue a CONFIG REWRITE (assuming you have a Redis configuration file set) in order to store users ' +
    'in the Redis configuration.',
);

/** Replaces all users with those in the file, or none on error. Only the default user's clients can stay connected. */
async function load(context: CommandContext<Parts>): Promise<Answer> {
  const { access, config, log, slices } = context.server;
  if (config.current.aclfile === '') return NO_FILE;
  const users = await access.users.readFile(slices, context);
  if (typeof users === 'string') {
    log.warning('the ACL file was not loaded', {
      error: textOf(users),
      action: 'mend the file, then ACL LOAD; the old users stay in force',
    });
    return new Failure(`ERR ${textOf(users)}`);
  }
  return slices.run(replaceUsers(context, users), context);
}

function* replaceUsers(context: CommandContext<Parts>, users: UserTable): Steps<Answer> {
  const { access } = context.server;
  const gone = access.users.replaceAll(users);
  yield* access.changed(access.users.default);
  yield* access.forget(gone);
  yield* disconnectRevoked(context, gone, access.users.default);
  return OK;
}

async function save(context: CommandContext<Parts>): Promise<Answer> {
  const { access, config, log, slices } = context.server;
  if (config.current.aclfile === '') return NO_FILE;
  const chunks = await slices.run(formatAclFile(access.users.all), context);
  try {
    await replaceFile(access.users.path, chunks);
    return OK;
  } catch (error) {
    log.warning('the ACL file was not written', {
      error: systemErrorText(error),
      action: "check free space and permissions in the directory of 'aclfile'; then ACL SAVE",
    });
    return new Failure(
      'ERR There was an error trying to save the ACLs. Please check the server logs for more information',
    );
  }
}

export const ACL_FILE_HANDLERS: Handlers<Parts> = { 'acl|load': serialized(load), 'acl|save': serialized(save) };
