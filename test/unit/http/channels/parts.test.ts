/** Message encodings and tickets of HTTP pub/sub. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { User } from '../../../../src/acceptor/acl/user.js';
import { Delivery } from '../../../../src/acceptor/pubsub/delivery.js';
import { Posts } from '../../../../src/acceptor/pubsub/posts.js';
import { asDocument, asEvent, asEventOfDocument } from '../../../../src/http/channels/forms.js';
import { Tickets } from '../../../../src/http/channels/tickets.js';

function deliveryOf(payload: Uint8Array, channel = 'c', pattern?: string): Delivery {
  const delivery = new Delivery(new Posts());
  delivery.setPayload(payload, 0, payload.length);
  return delivery.as(pattern === undefined ? 'message' : 'pmessage', channel, pattern);
}

/** Parses an event as a browser does, following the HTML standard. */
function eventOf(text: string): { type: string; data: string } {
  let type = 'message';
  let data = '';
  for (const line of text.split(/\r\n|\r|\n/)) {
    const [, name = '', value = ''] = /^([^:]*):? ?([\s\S]*)$/.exec(line) ?? [];
    if (name === 'event') type = value;
    if (name === 'data') data += `${value}\n`;
  }
  return { type, data: data.slice(0, -1) };
}

describe('a message as an event', () => {
  it('round-trips any text or bytes', () => {
    const text = fc.string({
      unit: fc.constantFrom('a', ' ', ':', '\n', '\r', 'ü', '\0', '€', '"', '\u2028', '\ufeff'),
    });
    const bytes = fc.oneof(fc.uint8Array(), text.map((one) => new TextEncoder().encode(one))); // biome-ignore format: short
    fc.assert(
      fc.property(bytes, (payload) => {
        const whole = asEvent(deliveryOf(payload)).toString();
        expect(whole.endsWith('\n\n') && !whole.slice(0, -2).includes('\n\n')).toBe(true);
        const { type, data } = eventOf(whole);
        expect(Buffer.from(data, type === 'binary' ? 'base64' : 'utf8')).toEqual(Buffer.from(payload));
      }),
    );
  });

  it('is a single line in JSON form', () => {
    const delivery = deliveryOf(Buffer.from('a\nb'), 'c\xff', 'p*');
    const document = { type: 'message', pattern: 'p*', channelBase64: 'Y/8=', message: 'a\nb' };
    expect(JSON.parse(asDocument(delivery).toString())).toEqual(document);
    expect(asEventOfDocument(delivery).toString()).toBe(`data: ${JSON.stringify(document)}\n\n`);
  });

  it('is encoded once per form and message', () => {
    const delivery = deliveryOf(Buffer.from('a'));
    const first = delivery.encodeWith(asEvent);
    expect(delivery.encodeWith(asEvent)).toBe(first);
    expect(delivery.encodeWith(asDocument)).not.toBe(first);
    delivery.as('message', 'd');
    expect(JSON.parse(delivery.encodeWith(asDocument).toString()).channel).toBe('d');
  });
});

const ADA = {} as User;
const BEN = {} as User;

describe('tickets', () => {
  it('are revoked when their user is deleted', () => {
    const tickets = new Tickets();
    const [hers, his] = [tickets.issue(ADA, 0), tickets.issue(BEN, 0)];
    tickets.forget(ADA);
    expect(tickets.redeem(hers, 1)).toBeUndefined();
    expect(tickets.redeem(his, 1)).toBe(BEN);
  });

  it('are valid once, for 30 seconds', () => {
    const tickets = new Tickets();
    const [first, second] = [tickets.issue(ADA, 1000), tickets.issue(ADA, 1000)];
    expect(first).not.toBe(second);
    expect(tickets.redeem(first, 30_999)).toBe(ADA);
    expect(tickets.redeem(first, 30_999)).toBeUndefined();
    expect(tickets.redeem(second, 31_000)).toBeUndefined();
    expect(tickets.userOf(undefined, 0)).toBeUndefined();
    expect(tickets.userOf(new URLSearchParams({ ticket: 'x' }), 0)).toBeUndefined();
  });

  it('reopen a stream given its id, while it is open and for five minutes after', () => {
    const tickets = new Tickets();
    const ticket = tickets.issue(ADA, 0);
    const query = new URLSearchParams({ ticket });
    expect(tickets.userOf(query, 1)).toBe(ADA);
    const id = tickets.begin(ticket, ADA);
    expect([tickets.userOf(query, 2), tickets.userOf(query, 2, 'other'), tickets.userOf(query, 9e9, id)]).toEqual([undefined, undefined, ADA]); // biome-ignore format: short
    // The server notices the broken stream only after the reconnect.
    expect(tickets.begin(ticket, ADA)).toBe(id);
    tickets.end(ticket, 1000);
    expect(tickets.userOf(query, 9e9, id)).toBe(ADA);
    tickets.end(ticket, 1000);
    expect([tickets.userOf(query, 300_999, id), tickets.userOf(query, 301_000, id)]).toEqual([ADA, undefined]);
    tickets.forget(ADA);
    expect(tickets.userOf(query, 1001, id)).toBeUndefined();
  });

  it('are bounded by dropping the oldest', () => {
    const tickets = new Tickets();
    const all = Array.from({ length: 10_001 }, () => tickets.issue(ADA, 0));
    expect(tickets.redeem(all[0] as string, 1)).toBeUndefined();
    expect(tickets.redeem(all[1] as string, 1)).toBe(ADA);
    expect(tickets.redeem(all[10_000] as string, 1)).toBe(ADA);
  });
});
