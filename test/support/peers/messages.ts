/** fast-check arbitraries for every Raft message type. */
import * as fc from 'fast-check';
import type { Entry, Membership } from '../../../src/consensus/raft/entry.js';
import { encodeMembership } from '../../../src/consensus/raft/membership-codec.js';
import type { Message } from '../../../src/consensus/raft/message.js';
import { ENTRY_HEADER } from '../../../src/rings/messages/log-entry.js';

/** Plain objects, like the decoder's, so that strict equality holds. */
const ORDINARY = { noNullPrototype: true } as const;
const whole = fc.nat({ max: Number.MAX_SAFE_INTEGER });
const index = fc.oneof(fc.nat({ max: 1000 }), fc.nat({ max: 2 ** 50 }));
const id = fc.stringMatching(/^[A-Za-z0-9._:-]{1,40}$/);
const ids = fc.array(id, { maxLength: 4 });
const membership: fc.Arbitrary<Membership> = fc
  .record({ voters: ids, outgoing: ids, learners: ids, learnersNext: ids, autoLeave: fc.boolean() }, ORDINARY)
  .chain((lists) =>
    fc.constantFrom(
      lists,
      { ...lists, nominees: ['d'] },
      { ...lists, nominees: ['d'], addresses: { d: 'host:7000', 'e.1': '[::1]:7001' } },
    ),
  );

/** Some are too long to be copied into a frame batch. */
const bytes = fc.oneof(
  { weight: 4, arbitrary: fc.uint8Array({ maxLength: 200 }) },
  { weight: 1, arbitrary: fc.integer({ min: 8000, max: 30_000 }).map((length) => new Uint8Array(length).fill(length)) },
);
const content = fc.oneof(
  fc.constant({ kind: 0 as const, data: new Uint8Array(0) }),
  bytes.map((rest) => ({ kind: 1 as const, data: concat(new Uint8Array(ENTRY_HEADER).fill(7), rest) })),
  membership.map((one) => ({ kind: 2 as const, data: encodeMembership(one) })),
);

function concat(first: Uint8Array, second: Uint8Array): Uint8Array {
  const all = new Uint8Array(first.byteLength + second.byteLength);
  all.set(first);
  all.set(second, first.byteLength);
  return all;
}

const envelope = { from: fc.constant('a'), to: fc.constant('b'), term: whole };

const append = fc
  .record({
    prevIndex: index,
    commit: index,
    entries: fc.array(fc.record({ content, rise: fc.nat({ max: 2 }) }), { maxLength: 6 }),
    prevTerm: fc.nat({ max: 1000 }),
  })
  .map(({ prevIndex, prevTerm, commit, entries: drawn }): Message => {
    let term = prevTerm;
    const entries = drawn.map(({ content: { kind, data }, rise }, i): Entry => {
      term += rise;
      return { index: prevIndex + 1 + i, term, kind, data };
    });
    return { type: 'append', from: 'a', to: 'b', term, prevIndex, prevTerm, commit, entries };
  });

function of<T extends Message['type']>(type: T, rest: Record<string, fc.Arbitrary<unknown>>): fc.Arbitrary<Message> {
  return fc.record({ type: fc.constant(type), ...envelope, ...rest }, ORDINARY) as unknown as fc.Arbitrary<Message>;
}

const last = { lastIndex: index, lastTerm: whole };
const granted = { granted: fc.boolean() };

export const messageArbitraries: { readonly [T in Message['type']]: fc.Arbitrary<Message> } = {
  'pre-vote': of('pre-vote', last),
  'pre-vote-reply': of('pre-vote-reply', granted),
  vote: of('vote', { ...last, isTransfer: fc.boolean() }),
  'vote-reply': of('vote-reply', granted),
  append,
  'append-reply': of('append-reply', { accepted: fc.boolean(), index, hintIndex: index, hintTerm: whole }),
  heartbeat: of('heartbeat', { commit: index, tick: whole, round: whole }),
  'heartbeat-reply': of('heartbeat-reply', { tick: whole, round: whole }),
  snapshot: of('snapshot', {
    meta: fc.record({ index, term: whole, membership }, ORDINARY),
    offset: whole,
    data: bytes,
    isLast: fc.boolean(),
  }),
  'snapshot-reply': of('snapshot-reply', { index, received: whole }),
  'timeout-now': of('timeout-now', {}),
  transfer: of('transfer', { target: id }),
  'read-index': of('read-index', { request: whole }),
  'lease-request': of('lease-request', { request: whole }),
  'lease-grant': of('lease-grant', { request: whole, serial: whole, ticks: whole, index }),
  'lease-revoke': of('lease-revoke', { serial: whole }),
  'lease-release': of('lease-release', { serial: whole }),
  'read-index-reply': of('read-index-reply', { request: whole, index: fc.oneof(index, fc.constant(-1)) }),
};

export const anyMessage = fc.oneof(...Object.values(messageArbitraries));
