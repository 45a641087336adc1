/**
 * The log entry (log-entry.ts, LOG_UNITS) for transactions and scripts. Its payload is a sequence of records, each a
 * u32 tag and fields. Zeros pad it to a multiple of 8 bytes.
 *
 *   text      u32 length | bytes, padded to 4          texts     u32 count | text...
 *   bytes     u32 length | padding to 8 | bytes, a multiple of 8
 *
 *   BODY      text SHA-1 | text source
 *   SETTINGS  text JSON, for the entry's later scripts: their user, conditions and limits. The `stringMax` of an
 *             entry's first one holds for all its commands
 *   FRAMES    u32 database | u32 protocol | bytes: frames (engine/layout/batch.ts) with inline arguments
 *   SCRIPT    u32 database | u32 protocol | u32 flags | u32 seed | text SHA-1 | texts keys | texts arguments
 *   FUNCTION  the same, with the function's name for the SHA-1
 *   UNIT      u32 number | text guard, or empty: runs the FRAMES, SCRIPT and FUNCTION records since the last UNIT
 *   GUARD     u32 number | text guard | text deadline in Unix milliseconds | texts: keys, each after its database's byte
 *   ROOM      u32 bytes that the entry's later scripts may store together (transactions/logged/level-4/script-room.ts)
 *
 * From feature level 9 on, SCRIPT and FUNCTION occur only in proposals (LOG_SCRIPTS). The leader replaces them:
 *
 *   RESULT    text SHA-1 or NAMED_BEFORE, or empty if it has not written
 *             bytes: its commands, as segments (writes-entry.ts)
 *             text reply | texts: none, or JSON with its error and effects, and then its messages | u32 microseconds
 *   FAILED    text error of a script that has left no trace
 *   REFUSED   text error, in place of all parts of its unit
 *
 * A number lets the origin find the request to reply to.
 */

export const PADDING = 0;
export const BODY = 1;
export const SETTINGS = 2;
export const FRAMES = 3;
export const SCRIPT = 4;
export const FUNCTION = 5;
export const UNIT = 6;
export const GUARD = 7;
export const ROOM = 8;
export const RESULT = 9;
export const FAILED = 10;
export const REFUSED = 11;

const SCRIPT_FIELDS = ['u32', 'u32', 'u32', 'u32', 'text', 'texts', 'texts'] as const;

/** The stored format: the types of each record's fields, by tag. `UnitRecord` names them. A row must never change. */
export const FIELDS: Readonly<Record<number, readonly ('u32' | 'text' | 'texts' | 'bytes')[]>> = {
  [PADDING]: [],
  [BODY]: ['text', 'text'],
  [SETTINGS]: ['text'],
  [FRAMES]: ['u32', 'u32', 'bytes'],
  [SCRIPT]: SCRIPT_FIELDS,
  [FUNCTION]: SCRIPT_FIELDS,
  [UNIT]: ['u32', 'text'],
  [GUARD]: ['u32', 'text', 'text', 'texts'],
  [ROOM]: ['u32'],
  [RESULT]: ['text', 'bytes', 'text', 'texts', 'u32'],
  [FAILED]: ['text'],
  [REFUSED]: ['text'],
};
