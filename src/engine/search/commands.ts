/** The internal commands for definitions. None of them is logged. search.ts has `_search`. */
import { equalSpans, spanData, spanLength } from "../base/span";
import { argc, argData, argLength, argSpan, firstArg, nextArg } from "../command/context";
import { physicalOf } from "../keyspace/databases";
import { FOLLOWED_BY_INDEXES, State, state } from "../state";
import { compilePath } from "../type/json/path/compile";
import { run } from "../type/json/commands/run";
import { beginSlice, UNSLICED } from "../type/json/work";
import { failReply } from "../wire/reply";
import { array, bulk, integer, nil, ok } from "../wire/resp";
import { firstIndex, Index, newIndex, nextIndex } from "./rows";
import { mainRecord, Schema, textIn } from "./schema";
import { dropIndex } from "./sweep";

/** `_indexes definition...`: makes these the shard's indexes. Those that it has already stay as they are. */
export function indexesCommand(): void {
  const s = state();
  let others = firstIndex();
  let end = changetype<usize>(s) + offsetof<State>("indexes");
  for (let left = argc, arg = firstArg; left != 0; left--, arg = nextArg(arg)) {
    const id = mainRecord<Schema>(argData(arg), argLength(arg)).id;
    let previous: Index | null = null;
    let index = others;
    for (; index != null && index.schema.id != id; index = nextIndex(index)) previous = index;
    if (index == null) index = newIndex(argSpan(arg));
    else if (previous == null) others = index.next;
    else previous.next = index.next;
    if (index == null) {
      failReply();
      continue;
    }
    store<Index>(end, index);
    end = changetype<usize>(index) + offsetof<Index>("next");
  }
  store<usize>(end, 0);
  while (others != null) {
    const dropped: Index = others;
    others = dropped.next;
    dropIndex(dropped);
  }
  s.indexedDatabase = physicalOf(0);
  s.followsChanges = (s.followsChanges & ~FOLLOWED_BY_INDEXES) | (s.indexes == 0 ? 0 : FOLLOWED_BY_INDEXES);
  ok();
}

/** `_index-source name`: replies with the index's id and the arguments of its FT.CREATE, or nil. */
export function indexSourceCommand(): void {
  let index = firstIndex();
  while (index != null && !equalSpans(textIn(index.schema.source, 0), argSpan(firstArg))) index = index.next;
  if (index == null) return nil();
  const source = index.schema.source;
  array(1 + spanLength(source));
  integer(index.schema.id);
  for (let i: u32 = 0; i < spanLength(source); i++) bulk(spanData(textIn(source, i)), spanLength(textIn(source, i)));
}

/** `_index-paths path...`: replies with the error of the first invalid JSON path, or OK. */
export function indexPathsCommand(): void {
  run((): void => {
    beginSlice(UNSLICED);
    for (let left = argc, arg = firstArg; left != 0; left--, arg = nextArg(arg)) compilePath(argSpan(arg));
    ok();
  });
}

/** The memory of all indexes. It may be read without the shard's lock. */
export function indexBytes(): f64 {
  return <f64>state().indexBytes;
}
