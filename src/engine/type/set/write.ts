/** SADD, SREM. */
import { EMPTY_SPAN } from "../../base/span";
import { argc, argSpan, command, firstArg, nextArg } from "../../command/context";
import { expectMembers } from "../../dict/encoding";
import { NEVER } from "../../dict/entry";
import { SADD } from "../../generated/commands";
import { TYPE_SET } from "../../keyspace/item";
import { noteChanges } from "../../keyspace/keys";
import { NOTE_SADD, NOTE_SREM } from "../../layout/note";
import { edited, putElement, removeElement } from "../../value/edit";
import { writeElements } from "../../value/elements";
import { integer } from "../../wire/resp";

export function sadd(): void {
  writeElements(TYPE_SET, true, nextArg(firstArg), argc - 1, 1, addMember, finish);
}

export function srem(): void {
  writeElements(TYPE_SET, false, nextArg(firstArg), argc - 1, 1, removeMember, finish);
}

function addMember(arg: usize): u32 {
  if (argc > 2 && arg == nextArg(firstArg)) expectMembers(edited, argSpan(arg), argc - 1);
  return <u32>putElement(argSpan(arg), EMPTY_SPAN, NEVER);
}

function removeMember(arg: usize): u32 {
  return <u32>removeElement(argSpan(arg));
}

function finish(changed: u32): void {
  noteChanges(command == SADD ? NOTE_SADD : NOTE_SREM, changed);
  integer(changed);
}
