/** What some systems lack. A test is skipped only where it tests one of these. */
const IS_WINDOWS = process.platform === 'win32';

/** Windows has named pipes instead, which are not in a directory. */
export const HAS_UNIX_SOCKETS: boolean = !IS_WINDOWS;
/** Permissions for owner, group and others. */
export const HAS_FILE_MODES: boolean = !IS_WINDOWS;
/** On Windows, only an administrator or a developer may create them. */
export const HAS_SYMLINKS: boolean = !IS_WINDOWS;
export const SYNCS_DIRECTORIES: boolean = !IS_WINDOWS;
/** `sh`, `mkfifo` and their like. */
export const HAS_POSIX_TOOLS: boolean = !IS_WINDOWS;

/** False in the benchmarks and scripts that share these helpers. Their servers start as for users. */
export const IS_TEST = process.env.VITEST !== undefined;
