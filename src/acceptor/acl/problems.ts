/** Error messages for invalid ACL rules, as Redis words them. */
export const UNKNOWN = 'Unknown command or category name in ACL';
export const SYNTAX = 'Syntax error';
export const AFTER_ALL_KEYS =
  "Adding a pattern after the * pattern (or the 'allkeys' flag) is not valid and does not have any effect. Try " +
  "'resetkeys' to start with an empty list of patterns";
export const AFTER_ALL_CHANNELS =
  "Adding a pattern after the * pattern (or the 'allchannels' flag) is not valid and does not have any effect. Try " +
  "'resetchannels' to start with an empty list of channels";
export const NO_SUCH_PASSWORD = 'The password you are trying to remove from the user does not exist';
export const BAD_HASH =
  'The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters';
export const FIRST_ARG_OF_SUBCOMMAND = 'Allowing first-arg of a subcommand is not supported';
/** For Valkey's per-database rules. */
export const ALL_DATABASES = 'Users have all databases here, which can not be limited';

/** An error message, or undefined on success. */
export type Problem = string | undefined;
