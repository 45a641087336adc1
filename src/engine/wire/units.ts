/** Looks ahead in a pipeline whose earlier units are unanswered (acceptor/turn/unit-replies.ts). */
import { firstOf, secondOf } from "../base/pair";
import { COMMAND_FLAGS, COMMAND_NAME_MAX, COMMAND_UNIT } from "../layout/command";
import { CONN_ARGS_LEFT, CONN_FLAGS, CONN_LEADERLESS, CONN_QUEUEING } from "../layout/connection";
import { findCommand } from "./commands";
import { LINE_NEGATIVE, readLine } from "./line";

/** Whether the input at `at` is known to begin or continue a unit, so that framing it will stage nothing. */
export function continuesUnits(connection: usize, at: usize, end: usize): bool {
  if (load<u32>(connection, CONN_ARGS_LEFT) != 0) return true;
  if ((<u32>load<u16>(connection, CONN_FLAGS) & (CONN_QUEUEING | CONN_LEADERLESS)) != 0) return true;
  if (load<u8>(at) != 0x2a) return false;
  const count = readLine(at, end);
  const next: usize = firstOf(count);
  if (next == 0 || next == end || secondOf(count) == 0 || secondOf(count) == LINE_NEGATIVE) return false;
  const line = readLine(next, end);
  const name: usize = firstOf(line);
  if (name == 0 || secondOf(line) > COMMAND_NAME_MAX || name + secondOf(line) > end) return false;
  const entry = findCommand(name, secondOf(line));
  return entry != 0 && (<u32>load<u16>(entry, COMMAND_FLAGS) & COMMAND_UNIT) != 0;
}
