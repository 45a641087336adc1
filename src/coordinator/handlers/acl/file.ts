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

/** Replaces all users with those in the file, or none on error. */
async function load(context: CommandContext<Parts>): Promise<Answer> {
  const { access, config, log, slices } = context.server;
  if (config.current.aclfile === '') return NO_FILE;
  const users = await access.users.readFile(slices, context);
  const problem = typeof users === 'string' ? users : await slices.run(replaceUsers(context, users), context);
  if (problem === undefined) return OK;
  log.warning('the ACL file was not loaded', {
    error: textOf(problem),
    action: 'mend the file, then ACL LOAD; the old users stay in force',
  });
  return new Failure(`ERR ${textOf(problem)}`);
}

/** Returns an error message if nothing was replaced. */
function* replaceUsers(context: CommandContext<Parts>, users: UserTable): Steps<string | undefined> {
  const { access } = context.server;
  const replaced = yield* access.users.replaceAll(users);
  if (typeof replaced === 'string') return replaced;
  yield* access.changed(replaced.changed);
  yield* access.forget(replaced.gone);
  yield* disconnectRevoked(context, replaced.gone, replaced.changed);
  return undefined;
}

async function save(context: CommandContext<Parts>): Promise<Answer> {
  const { access, config, log, slices } = context.server;
  if (config.current.aclfile === '') return NO_FILE;
  if (access.users.unsavable !== undefined) return new Failure(`ERR ${access.users.unsavable}`);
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
