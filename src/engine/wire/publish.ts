/**
 * Batches pipelined PUBLISH requests to one channel. Instead of returning to the host for each, the framer appends the
 * RESP2 message that subscribers receive to a buffer.
 *
 * Next: pubsub/quick-publish.ts, which delivers such batches as well as single requests.
 */
import { copyBytes, equalBytes } from "../base/bytes";
import { digitCount, writeUnsigned } from "../base/decimal";
import { argData, argLength, isExternal, nextArg } from "../command/context";
import { FRAME_HEADER } from "../layout/batch";
import { COMMAND_NEWER } from "../layout/command";
import {
  CONN_AUTHENTICATED, CONN_FLAGS, CONN_REDIRECTED, CONN_RESTRICTED, CONN_SINGLE, CONN_SUBSCRIBED,
} from "../layout/connection";
import { DIRECT_IN, DIRECT_SIZE } from "../layout/memory";
import {
  PUBLISH_CHANNEL, PUBLISH_COMMAND, PUBLISH_COUNT, PUBLISH_END, PUBLISH_HEAD, PUBLISH_TEXTS,
} from "../layout/publish";
import { frameAt, isInHeap } from "./request";
import { framer } from "./staging";

const GATHERED: usize = DIRECT_IN;
const TEXTS: usize = DIRECT_IN + PUBLISH_TEXTS;
const TEXTS_END: usize = DIRECT_IN + DIRECT_SIZE;

/** The fast path requires CONN_AUTHENTICATED and none of the other flags. */
const CHECKED_FLAGS: u32 = CONN_AUTHENTICATED | CONN_SUBSCRIBED | CONN_RESTRICTED | CONN_REDIRECTED | CONN_SINGLE;
/** Maximum bytes of a message besides channel and payload: the head, two ten-digit lengths, four CR LFs and `$`. */
const AROUND_MAX: u32 = PUBLISH_HEAD + 29;

/** Buffers the request just parsed, if it qualifies. Otherwise returns false, and it goes to the acceptor as usual. */
export function gatherMessage(connection: usize, id: u32): bool {
  const f = framer();
  if (id != load<u32>(GATHERED, PUBLISH_COMMAND) || f.touchedCount != 0 || f.forwarded != 0 || isInHeap()) return false;
  if ((f.paused & ~COMMAND_NEWER) != 0) return false;
  if ((<u32>load<u16>(connection, CONN_FLAGS) & CHECKED_FLAGS) != CONN_AUTHENTICATED) return false;
  const channel = frameAt + FRAME_HEADER;
  if (isExternal(channel)) return false;
  const payload = nextArg(channel);
  if (isExternal(payload)) return false;
  const count = load<u32>(GATHERED, PUBLISH_COUNT);
  const at: usize = count == 0 ? TEXTS : load<u32>(GATHERED, PUBLISH_END);
  if (at + argLength(channel) + argLength(payload) + AROUND_MAX > TEXTS_END) return false;
  const head = count == 0 ? writeHead(channel) : repeatHead(at, channel);
  if (head == 0) return false;
  store<u32>(GATHERED, <u32>writePayload(head, payload), PUBLISH_END);
  store<u32>(GATHERED, count + 1, PUBLISH_COUNT);
  return true;
}

/** Writes the message up to its payload, and returns the end. */
function writeHead(channel: usize): usize {
  const length = argLength(channel);
  store<u32>(GATHERED, length, PUBLISH_CHANNEL);
  store<u64>(TEXTS, 0x0a0d37240a0d332a); // *3\r\n$7\r\n
  store<u64>(TEXTS, 0x0d6567617373656d, 8); // message\r
  store<u16>(TEXTS, 0x240a, 16); // \n$
  const at = lineEnd(writeUnsigned(TEXTS + PUBLISH_HEAD, length));
  copyBytes(at, argData(channel), length);
  return lineEnd(at + length);
}

/** Copies the first message's head to `at`. Returns its end, or 0 if the channel differs. */
function repeatHead(at: usize, channel: usize): usize {
  const length = argLength(channel);
  if (length != load<u32>(GATHERED, PUBLISH_CHANNEL)) return 0;
  const before = PUBLISH_HEAD + digitCount(length) + 2;
  if (!equalBytes(argData(channel), TEXTS + before, length)) return 0;
  const size = before + length + 2;
  copyBytes(at, TEXTS, size);
  return at + size;
}

function writePayload(at: usize, payload: usize): usize {
  const length = argLength(payload);
  store<u8>(at, 0x24);
  const data = lineEnd(writeUnsigned(at + 1, length));
  copyBytes(data, argData(payload), length);
  return lineEnd(data + length);
}

@inline
function lineEnd(at: usize): usize {
  store<u16>(at, 0x0a0d);
  return at + 2;
}
