/** SADD, SREM. */
import { EMPTY_SPAN } from "../../base/span";
import { argc, argSpan, command, firstArg, hash, nextArg } from "../../command/context";
import { expectMembers } from "../../dict/encoding";
import { NEVER } from "../../dict/entry";
import { SADD } from "../../generated/commands";
import { TYPE_SET } from "../../keyspace/item";
import { noteChanges } from "../../keyspace/keys";
import { NOTE_SADD, NOTE_SREM } from "../../layout/note";
import { closeWrite, edited, openForWrite, putElement, removeElement, WRITE_FAILED } from "../../value/edit";
import { writeElements } from "../../value/elements";
import { integer } from "../../wire/resp";

export function sadd(): void {
  if (argc > 2) {
    writeElements(TYPE_SET, true, nextArg(firstArg), argc - 1, 1, addMember, finish);
  } else if (openForWrite(firstArg, hash, TYPE_SET, 1, true)) {
    const added = addMember(nextArg(firstArg));
    if (closeWrite() != WRITE_FAILED) finish(added);
  }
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
