/**
 * The wire format between nodes. Each side sends a preamble and then frames; little endian.
 *
 *    0                 6         8
 *   ┌─────────────────┬─────────┐
 *   │ "RSPEER"        │ version │                      preamble
 *   └─────────────────┴─────────┘
 *    0         4         8      9       12
 *   ┌─────────┬─────────┬──────┬───────┬─────────────────┐
 *   │ length  │ crc     │ type │ 0 0 0 │ body: `length`  │   frame
 *   └─────────┴─────────┴──────┴───────┴─────────────────┘
 *
 * crc: CRC32 from the type to the end of the body. Followers compute their disk checksums from the received bytes, and
 * TCP's 16-bit checksum, which any middlebox may recompute, is too weak to protect those.
 */

/** Nodes with different versions refuse each other. To allow a rolling upgrade, add a feature level instead. */
export const VERSION = 2;
export const MAGIC = 'RSPEER';
export const PREAMBLE_BYTES = MAGIC.length + 2;

export const FRAME_HEAD = 12;
/** Offset of the type, where the checksummed part starts. */
export const FRAME_TYPE = 8;

/** The handshake, as JSON (hello.ts). The first frame in each direction. */
export const HELLO = 1;
/** Sent instead of the answering HELLO: the reason for refusing, as text. */
export const REFUSAL = 2;
/** A keep-alive, with no body. */
export const ALIVE = 3;
/** Proposals that a follower forwards to the leader. */
export const FORWARD = 4;
/** JSON with an optional binary payload (control.ts). */
export const CONTROL = 5;
/** A nonce, and HMACs that prove the cluster's secret (handshake.ts). */
export const CHALLENGE = 6;
export const PROOF = 7;
/** Goes back to the sender of a frame that is slow to arrive: the size of that frame, as u32. */
export const PROGRESS = 8;
/** The first frame type for Raft messages (message-types.ts). */
export const MESSAGE_BASE = 16;

export const HANDSHAKE_TYPES: readonly number[] = [HELLO, REFUSAL, CHALLENGE, PROOF];

/** Size limit for bodies with client data. A value has up to 512 MB, and an entry may hold several. */
export const LARGE_MAX = 2 ** 30 + 2 ** 20;
export const HELLO_MAX = 4096;
/** Size limit for all other bodies, which hold a few numbers and an id. */
export const SMALL_MAX = 256;

/** Invalid input from a peer. The connection must be closed. */
export class Malformed extends Error {}

/** The peer speaks another protocol version. */
export class OtherVersion extends Error {
  readonly version: number;

  constructor(version: number) {
    const age = version > VERSION ? 'newer' : 'older';
    super(
      `it speaks version ${version} of the protocol between nodes, which is ${age} than version ${VERSION} of this node` +
        ': stop all nodes, then start them all with the newer release',
    );
    this.version = version;
  }
}

export function preamble(): Uint8Array {
  const bytes = Buffer.alloc(PREAMBLE_BYTES);
  bytes.write(MAGIC, 'latin1');
  bytes.writeUInt16LE(VERSION, MAGIC.length);
  return bytes;
}
