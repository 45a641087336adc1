/** Constant replies of stream commands. The engine replaces each `%` with an argument. */

const error = (text: string): string => `-ERR ${text}\r\n`;
const label = (name: string): string => `$${name.length}\r\n${name}\r\n`;
const groupOnly = (option: string): string =>
  error(`The ${option} option is only supported by XREADGROUP. You called XREAD instead.`);
const unbalanced = (command: string, ids: string): string =>
  error(`Unbalanced '${command}' list of streams: for each stream key an ${ids} must be specified.`);
const subcommandSyntax = (container: string, name: string): string =>
  error(`unknown subcommand or wrong number of arguments for '${name}'. Try ${container} HELP.`);

export const STREAM_TEXTS = {
  INVALID_STREAM_ID: error('Invalid stream ID specified as stream command argument'),
  INVALID_START_ID: error('invalid start ID for the interval'),
  INVALID_END_ID: error('invalid end ID for the interval'),
  NO_KEY_OR_GROUP: "-NOGROUP No such key '%' or consumer group '%'\r\n",
  NO_GROUP: "-NOGROUP No such consumer group '%' for key name '%'\r\n",

  XADD_ARITY: error("wrong number of arguments for 'xadd' command"),
  XADD_ZERO_ID: error('The ID specified in XADD must be greater than 0-0'),
  XADD_OLD_ID: error('The ID specified in XADD is equal or smaller than the target stream top item'),
  XADD_EXHAUSTED: error('The stream has exhausted the last possible ID, unable to add more items'),
  XADD_TOO_LARGE: error('Elements are too large to be stored'),
  XADD_IDEMPOTENT: error('ringshard has no idempotent producers (IDMP, IDMPAUTO)'),
  XTRIM_TWO_STRATEGIES: error('syntax error, MAXLEN and MINID options at the same time are not compatible'),
  XTRIM_NO_STRATEGY: error('syntax error, XTRIM must be called with a trimming strategy'),
  XTRIM_NEGATIVE_MAXLEN: error('The MAXLEN argument must be >= 0.'),
  XTRIM_NEGATIVE_LIMIT: error('The LIMIT argument must be >= 0.'),
  XTRIM_LIMIT_ALONE: error('syntax error, LIMIT cannot be used without specifying a trimming strategy'),
  XTRIM_LIMIT_EXACT: error('syntax error, LIMIT cannot be used without the special ~ option'),
  XDELEX_INVALID_NUMIDS: error('Number of IDs must be a positive integer'),
  XDELEX_TOO_FEW_IDS: error('The `numids` parameter must match the number of arguments'),
  XSETID_NEGATIVE_ADDED: error('entries_added must be positive'),
  XSETID_BELOW_GIVEN: error('The ID specified in XSETID is smaller than the provided max_deleted_entry_id'),
  XSETID_BELOW_DELETED: error('The ID specified in XSETID is smaller than current max_deleted_entry_id'),
  XSETID_BELOW_TOP: error('The ID specified in XSETID is smaller than the target stream top item'),
  XSETID_BELOW_LENGTH: error('The entries_added specified in XSETID is smaller than the target stream length'),

  XREAD_GROUP: groupOnly('GROUP'),
  XREAD_NOACK: groupOnly('NOACK'),
  XREAD_CLAIM: groupOnly('CLAIM'),
  XREAD_UNBALANCED: unbalanced('xread', "ID, '+', or '$'"),
  XREAD_GROUP_ID: error(
    'The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.',
  ),
  XREADGROUP_UNBALANCED: unbalanced('xreadgroup', "ID or '>'"),
  XREADGROUP_NO_OPTION: error('Missing GROUP option for XREADGROUP'),
  XREADGROUP_NO_GROUP: "-NOGROUP No such key '%' or consumer group '%' in XREADGROUP with GROUP option\r\n",
  XREADGROUP_LAST_ID: error(
    'The % ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by ' +
      'specifying a proper ID, or use the > ID to get new messages. The % ID would just return an empty result set.',
  ),
  XREADGROUP_INVALID_IDLE: error('min-idle-time is not an integer or out of range'),
  XREADGROUP_NEGATIVE_IDLE: error('min-idle-time must be a positive integer'),

  XGROUP_EXISTS: '-BUSYGROUP Consumer Group name already exists\r\n',
  XGROUP_NO_KEY: error(
    'The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option ' +
      'to create an empty stream automatically.',
  ),
  XGROUP_NEGATIVE_READ: error('value for ENTRIESREAD must be positive or -1'),
  XGROUP_CREATE_SYNTAX: subcommandSyntax('XGROUP', 'CREATE'),
  XGROUP_SETID_SYNTAX: subcommandSyntax('XGROUP', 'SETID'),
  XNACK_INVALID_MODE: error('mode must be SILENT, FAIL, or FATAL'),
  XNACK_NO_IDS: error('syntax error, expected IDS keyword'),
  XNACK_INVALID_NUMIDS: error('numids must be a positive integer'),
  XNACK_TOO_FEW_IDS: error("number of IDs doesn't match numids"),
  XNACK_NEGATIVE_COUNT: error('Invalid RETRYCOUNT value, must be >= 0'),
  XNACK_UNKNOWN_OPTION: error("Unrecognized XNACK option '%'"),
  XCLAIM_INVALID_MIN_IDLE: error('Invalid min-idle-time argument for XCLAIM'),
  XCLAIM_INVALID_IDLE: error('Invalid IDLE option argument for XCLAIM'),
  XCLAIM_INVALID_TIME: error('Invalid TIME option argument for XCLAIM'),
  XCLAIM_INVALID_COUNT: error('Invalid RETRYCOUNT option argument for XCLAIM'),
  XCLAIM_UNKNOWN_OPTION: error("Unrecognized XCLAIM option '%'"),
  XAUTOCLAIM_INVALID_MIN_IDLE: error('Invalid min-idle-time argument for XAUTOCLAIM'),
  XAUTOCLAIM_INVALID_COUNT: error('COUNT must be > 0'),

  XINFO_STREAM_SYNTAX: subcommandSyntax('XINFO', 'STREAM'),
  LABEL_LENGTH: label('length'),
  LABEL_RADIX_TREE_KEYS: label('radix-tree-keys'),
  LABEL_RADIX_TREE_NODES: label('radix-tree-nodes'),
  LABEL_LAST_GENERATED_ID: label('last-generated-id'),
  LABEL_MAX_DELETED_ENTRY_ID: label('max-deleted-entry-id'),
  LABEL_ENTRIES_ADDED: label('entries-added'),
  LABEL_RECORDED_FIRST_ENTRY_ID: label('recorded-first-entry-id'),
  LABEL_GROUPS: label('groups'),
  LABEL_FIRST_ENTRY: label('first-entry'),
  LABEL_LAST_ENTRY: label('last-entry'),
  LABEL_ENTRIES: label('entries'),
  LABEL_NAME: label('name'),
  LABEL_LAST_DELIVERED_ID: label('last-delivered-id'),
  LABEL_ENTRIES_READ: label('entries-read'),
  LABEL_LAG: label('lag'),
  LABEL_PEL_COUNT: label('pel-count'),
  LABEL_NACKED_COUNT: label('nacked-count'),
  LABEL_PENDING: label('pending'),
  LABEL_CONSUMERS: label('consumers'),
  LABEL_SEEN_TIME: label('seen-time'),
  LABEL_ACTIVE_TIME: label('active-time'),
  LABEL_IDLE: label('idle'),
  LABEL_INACTIVE: label('inactive'),
} as const;
