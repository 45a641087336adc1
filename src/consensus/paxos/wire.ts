/** A packet as bytes (bytes.ts): its fields, then each message as the index of its type and its fields. */
import { Reader, Writer } from './bytes.js';
import { checkConfiguration } from './configuration.js';
import type { Message, Packet } from './message.js';

/** Append only: nodes of different releases read the indexes. */
const TYPES: readonly Message['type'][] = [
  'prepare',
  'accept',
  'read',
  'lease',
  'release',
  'inspect',
  'forget',
  'done',
  'leased',
  'refused',
  'list',
  'page',
];

/** A packet is split after the message that takes it beyond this. */
const PIECE_BYTES = 1024 * 1024;

const writer = new Writer();

/** Each piece is a packet of its own. */
export function writePacket({ epoch, seat, store, configuration, messages }: Packet): Uint8Array[] {
  const pieces: Uint8Array[] = [];
  let next = 0;
  do {
    writer.number(epoch);
    writer.number(seat);
    writer.number(store);
    writer.text(configuration === undefined ? '' : JSON.stringify(configuration));
    while (next < messages.length && writer.length < PIECE_BYTES) writeMessage(messages[next++] as Message);
    pieces.push(writer.take());
  } while (next < messages.length);
  return pieces;
}

function writeMessage(message: Message): void {
  writer.number(TYPES.indexOf(message.type));
  writer.number(message.number);
  switch (message.type) {
    case 'done':
    case 'leased':
    case 'refused':
      writer.number(message.promised);
      writer.number(message.accepted);
      writer.number(message.waitMs);
      writer.bytes(message.content);
      return;
    case 'list':
      writer.number(message.cursor);
      return;
    case 'page':
      writer.number(message.cursor);
      writer.number(message.highest);
      writer.number(message.entries.length);
      for (const [key, accepted] of message.entries) {
        writer.text(key);
        writer.number(accepted);
      }
      return;
    default:
      writer.text(message.key);
      writer.number(message.ballot);
      writer.bytes(message.content);
  }
}

/** Throws if the bytes are no packet. The packet keeps views of them. */
export function readPacket(bytes: Uint8Array): Packet {
  const reader = new Reader(bytes);
  const epoch = reader.number();
  const seat = reader.number();
  const store = reader.number();
  const text = reader.text();
  const messages: Message[] = [];
  while (!reader.isDone) messages.push(readMessage(reader));
  return {
    epoch,
    seat,
    store,
    configuration: text === '' ? undefined : checkConfiguration(JSON.parse(text)),
    messages,
  };
}

function readMessage(reader: Reader): Message {
  const type = TYPES[reader.number()];
  const number = reader.number();
  switch (type) {
    case undefined:
      throw new RangeError('a message has an unknown type');
    case 'done':
    case 'leased':
    case 'refused': {
      const promised = reader.number();
      const accepted = reader.number();
      return { type, number, promised, accepted, waitMs: reader.number(), content: reader.bytes() };
    }
    case 'list':
      return { type, number, cursor: reader.number() };
    case 'page': {
      const cursor = reader.number();
      const highest = reader.number();
      const entries: [string, number][] = [];
      for (let left = reader.number(); left > 0; left--) entries.push([reader.text(), reader.number()]);
      return { type, number, cursor, highest, entries };
    }
    default:
      return { type, number, key: reader.text(), ballot: reader.number(), content: reader.bytes() };
  }
}
