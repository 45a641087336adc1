/** HSET, HDEL. */
import { argc, argSpan, firstArg, nextArg } from "../../command/context";
import { error } from "../../command/errors";
import { NEVER } from "../../dict/entry";
import { WRONG_ARITY_HSET } from "../../generated/texts";
import { TYPE_HASH } from "../../keyspace/item";
import { noteChange } from "../../keyspace/keys";
import { NOTE_HDEL, NOTE_HSET } from "../../layout/note";
import { putElement, removeElement } from "../../value/edit";
import { writeElements } from "../../value/elements";
import { integer } from "../../wire/resp";

export function hset(): void {
  if ((argc & 1) == 0) error(WRONG_ARITY_HSET);
  else writeElements(TYPE_HASH, true, nextArg(firstArg), argc >> 1, 2, setField, finishSet);
}

function setField(arg: usize): u32 {
  return <u32>putElement(argSpan(arg), argSpan(nextArg(arg)), NEVER);
}

function finishSet(added: u32): void {
  noteChange(NOTE_HSET);
  integer(added);
}

export function hdel(): void {
  writeElements(TYPE_HASH, false, nextArg(firstArg), argc - 1, 1, deleteField, finishDelete);
}

function deleteField(arg: usize): u32 {
  return <u32>removeElement(argSpan(arg));
}

function finishDelete(removed: u32): void {
  if (removed != 0) noteChange(NOTE_HDEL);
  integer(removed);
}
