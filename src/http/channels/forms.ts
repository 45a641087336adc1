/** Encodings of a published message for HTTP subscribers. */
import { isUtf8 } from 'node:buffer';
import type { Delivery, MessageEncoder } from '../../acceptor/pubsub/delivery.js';
import { bytesOfName, field } from './names.js';

function documentOf(delivery: Delivery): string {
  const { channel, pattern } = delivery;
  return JSON.stringify({
    type: 'message',
    ...(pattern === undefined ? {} : field('pattern', bytesOfName(pattern))),
    ...field('channel', bytesOfName(channel)),
    ...field('message', delivery.payload()),
  });
}

/** JSON, for a WebSocket. */
export const asDocument: MessageEncoder = (delivery) => Buffer.from(documentOf(delivery));

/** An event with JSON data, for streams of several channels. */
export const asEventOfDocument: MessageEncoder = (delivery) => Buffer.from(`data: ${documentOf(delivery)}\n\n`);

/**
 * An event whose data is the raw message. Browsers would alter invalid UTF-8 and carriage returns, so such messages are
 * sent in base64 as events of type `binary`.
 */
export const asEvent: MessageEncoder = (delivery) => {
  const payload = delivery.payload();
  if (!isUtf8(payload) || payload.includes('\r')) {
    return Buffer.from(`event: binary\ndata: ${payload.toString('base64')}\n\n`);
  }
  return Buffer.from(`data: ${payload.toString().replaceAll('\n', '\ndata: ')}\n\n`);
};
