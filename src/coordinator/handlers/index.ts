/** The handlers of all commands that the acceptor answers itself. router.ts looks them up by full command name. */

import type { Handler, Handlers } from '../../acceptor/clients/handler.js';
import { commandHelp } from '../../config/commands/replies/command-docs.js';
import { type Command, PUBLIC_COMMANDS } from '../../config/commands/table.js';
import { MONITOR_HANDLERS } from '../request/monitor.js';
import { SCRIPT_DEBUG_HANDLERS } from '../transactions/eval/debug.js';
import { EVAL_HANDLERS } from '../transactions/eval/eval.js';
import { SCRIPT_CHANGE_HANDLERS, SCRIPT_HANDLERS } from '../transactions/eval/script-command.js';
import { FUNCTION_CHANGE_HANDLERS } from '../transactions/functions/change.js';
import { FUNCTION_SHOW_HANDLERS } from '../transactions/functions/show.js';
import { withTransactions } from '../transactions/multi/multi.js';
import { ACL_HANDLERS } from './acl/index.js';
import { blockingLease } from './cache/blocking-lease.js';
import { deleteMatching } from './cache/delete-matching.js';
import { CLIENT_HANDLERS } from './client/client.js';
import { CONNECTION_HANDLERS } from './client/connection.js';
import { CLIENT_KILL_HANDLERS } from './client/kill.js';
import { CLIENT_LIST_HANDLERS } from './client/list.js';
import { CLIENT_TRACKING_HANDLERS } from './client/tracking.js';
import { CLUSTER_CHANGE_HANDLERS } from './cluster/change.js';
import { CLUSTER_CLIENT_HANDLERS } from './cluster/client.js';
import { CLUSTER_MIGRATION_HANDLERS } from './cluster/migration.js';
import { SENTINEL_HANDLERS } from './cluster/sentinel.js';
import { CLUSTER_SHOW_HANDLERS } from './cluster/show.js';
import { CLUSTER_STATS_HANDLERS } from './cluster/slot-stats.js';
import { CLUSTER_SLOT_HANDLERS } from './cluster/slots.js';
import { DEBUG_HANDLERS } from './debug/index.js';
import { KEY_PROFILE_HANDLERS } from './diagnostics/key-profile.js';
import { LATENCY_HANDLERS } from './diagnostics/latency.js';
import { MEMORY_HANDLERS } from './diagnostics/memory.js';
import { MISS_CURVE_HANDLERS } from './diagnostics/miss-curve.js';
import { SLOWLOG_HANDLERS } from './diagnostics/slowlog.js';
import { TOP_KEYS_HANDLERS } from './diagnostics/top-keys.js';
import type { InfoParts } from './info/index.js';
import { INFO_HANDLERS } from './info/index.js';
import { onAllGroups } from './partition/everywhere/code.js';
import { GROUP_HANDLERS } from './partition/index.js';
import { PUBSUB_HANDLERS } from './pubsub.js';
import { PUBSUB_CENSUS_HANDLERS } from './pubsub-census.js';
import { INDEX_CHANGE_HANDLERS, INDEX_LIST_HANDLERS } from './search/indexes.js';
import { COMMAND_HANDLERS } from './server/command.js';
import { CONFIG_HANDLERS } from './server/config.js';
import { KILL_SCRIPT_HANDLERS } from './server/kill-script.js';
import { LOLWUT_HANDLERS } from './server/lolwut.js';
import { REPLICATION_HANDLERS } from './server/replication.js';
import { SAVE_HANDLERS } from './server/save.js';
import { SERVER_HANDLERS } from './server/server.js';
import { SYNC_HANDLERS } from './server/sync.js';

function helpOf(command: Command): Handler {
  return () => commandHelp(command);
}

/** The HELP subcommand of every container command, generated from the command table. */
export const HELP_HANDLERS: Handlers = Object.fromEntries(
  PUBLIC_COMMANDS.filter(({ subcommands }) => subcommands.has('help')).map((command) => [
    `${command.name}|help`,
    helpOf(command),
  ]),
);

export const HANDLERS: Handlers<InfoParts> = withTransactions<InfoParts>({
  ...CONNECTION_HANDLERS,
  ...CLIENT_HANDLERS,
  ...CLIENT_KILL_HANDLERS,
  ...CLIENT_LIST_HANDLERS,
  ...CLIENT_TRACKING_HANDLERS,
  'cache.blease': blockingLease,
  delmatch: deleteMatching,
  ...INDEX_CHANGE_HANDLERS,
  ...INDEX_LIST_HANDLERS,
  ...CONFIG_HANDLERS,
  ...INFO_HANDLERS,
  ...COMMAND_HANDLERS,
  ...HELP_HANDLERS,
  ...ACL_HANDLERS,
  ...DEBUG_HANDLERS,
  ...onAllGroups<InfoParts>({ ...FUNCTION_CHANGE_HANDLERS, ...SCRIPT_CHANGE_HANDLERS }),
  ...FUNCTION_SHOW_HANDLERS,
  ...LATENCY_HANDLERS,
  ...KILL_SCRIPT_HANDLERS,
  ...EVAL_HANDLERS,
  ...SCRIPT_HANDLERS,
  ...SCRIPT_DEBUG_HANDLERS,
  ...LOLWUT_HANDLERS,
  ...MEMORY_HANDLERS,
  ...MISS_CURVE_HANDLERS,
  ...PUBSUB_HANDLERS,
  ...PUBSUB_CENSUS_HANDLERS,
  ...SERVER_HANDLERS,
  ...SAVE_HANDLERS,
  ...SYNC_HANDLERS,
  ...MONITOR_HANDLERS,
  ...REPLICATION_HANDLERS,
  ...CLUSTER_SHOW_HANDLERS,
  ...CLUSTER_SLOT_HANDLERS,
  ...CLUSTER_CHANGE_HANDLERS,
  ...CLUSTER_CLIENT_HANDLERS,
  ...CLUSTER_MIGRATION_HANDLERS,
  ...CLUSTER_STATS_HANDLERS,
  ...SENTINEL_HANDLERS,
  ...GROUP_HANDLERS,
  ...SLOWLOG_HANDLERS,
  ...TOP_KEYS_HANDLERS,
  ...KEY_PROFILE_HANDLERS,
});
