/** Chat rooms stored in keys: history under concurrent writers, and presence. */
import { createServer, type EmbeddedServer } from 'ringshard';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type Call, Room, roomsInUse } from '../../../src/http/chat/room/room.js';
import { Seat } from '../../../src/http/chat/room/seat.js';

let server: EmbeddedServer;
beforeEach(async () => {
  server = await createServer({ shards: 3 });
});
afterEach(() => server.close());

/** Each call opens a new client. */
function callOf(): Call {
  const client = server.client();
  return (words) => client.call(...(words as [string, ...string[]]));
}

describe('messages', () => {
  it('get unique numbers under concurrent writers, and the last fifty are kept', async () => {
    const rooms = Array.from({ length: 8 }, () => new Room(callOf(), 'busy'));
    const said = await Promise.all(
      rooms.flatMap((room, writer) => Array.from({ length: 20 }, (_, i) => room.say(`w${writer}`, `${writer}:${i}`))),
    );
    const numbers = said.map(({ n }) => n).sort((a, b) => a - b);
    expect(numbers).toEqual(Array.from({ length: 160 }, (_, i) => i + 1));
    const recent = await new Room(callOf(), 'busy').recent();
    expect(recent).toEqual(said.filter(({ n }) => n > 110).sort((a, b) => a.n - b.n));
    const keys = (await callOf()(['KEYS', 'chat:{busy}:message:*'])) as string[];
    expect(keys).toHaveLength(50);
    const lives = await Promise.all([...keys, 'chat:{busy}:count'].map((key) => callOf()(['TTL', key])));
    expect(Math.min(...(lives as number[]))).toBeGreaterThan(0);
  });

  it('are isolated by room, and skipped if corrupt', async () => {
    const [a, b] = [new Room(callOf(), 'a'), new Room(callOf(), 'b')];
    await a.say('Ada', 'one');
    await b.say('Bob', 'two');
    await a.say('Ada', 'three');
    await callOf()(['SET', a.messageKey(1), '{"type":"message"}']);
    expect((await a.recent()).map(({ text }) => text)).toEqual(['three']);
    expect((await b.recent()).map(({ text }) => text)).toEqual(['two']);
    expect(await new Room(callOf(), 'c').recent()).toEqual([]);
    await expect(a.say('Ada', ' ')).rejects.toThrow('the message is empty');
  });

  it('keep their numbering after old ones expire', async () => {
    const room = new Room(callOf(), 'old');
    await room.say('Ada', 'one');
    server.clock.advance('720h');
    expect(await room.recent()).toEqual([]);
    expect((await room.say('Ada', 'two')).n).toBe(2);
    expect((await room.recent()).map(({ text }) => text)).toEqual(['two']);
  });
});

describe('people', () => {
  const take = (name: string, token: string, room = 'r') => {
    const call = callOf();
    return Seat.take(call, new Room(call, room), name, token);
  };
  const here = (room = 'r') => new Room(callOf(), room).people();

  it('have unique names within a room', async () => {
    const ada = await take('Ada', 't1');
    await expect(take('ADA', 't2')).rejects.toThrow('somebody in r is called ADA already');
    await take('Ada', 't2', 'other');
    await take('Bob', 't3');
    expect(await here()).toEqual(['Ada', 'Bob']);
    await ada.leave();
    expect([await here(), await here('other')]).toEqual([['Bob'], ['Ada']]);
    await take('ada', 't4');
    expect(await here()).toEqual(['ada', 'Bob']);
  });

  it('race for a name with exactly one winner', async () => {
    const outcomes = await Promise.allSettled(Array.from({ length: 10 }, (_, i) => take('Ada', `t${i}`)));
    expect(outcomes.filter(({ status }) => status === 'fulfilled')).toHaveLength(1);
    expect(await here()).toEqual(['Ada']);
  });

  it('get seats until the room is full', async () => {
    const outcomes = await Promise.allSettled(Array.from({ length: 70 }, (_, i) => take(`p${i}`, `t${i}`)));
    const refused = outcomes.filter((one) => one.status === 'rejected').map(({ reason }) => String(reason.message));
    expect(refused).toEqual(Array(6).fill('r is full'));
    expect(await here()).toHaveLength(64);
    // Refused users do not keep their names reserved.
    expect(await callOf()(['EXISTS', ...Array.from({ length: 70 }, (_, i) => `chat:{r}:name:p${i}`)])).toBe(64);
  });

  it('expire after 30 seconds unless renewed', async () => {
    const [ada] = [await take('Ada', 't1'), await take('Bob', 't2')];
    server.clock.advance('20s');
    expect(await ada.renew()).toBe(true);
    server.clock.advance('20s');
    expect(await here()).toEqual(['Ada']);
    server.clock.advance('11s');
    expect(await here()).toEqual([]);
  });

  it('reclaim an expired name only if it is free, without disturbing a new owner', async () => {
    const [ada, bob] = [await take('Ada', 't1'), await take('Bob', 't2')];
    server.clock.advance('1h');
    const other = await take('Bob', 't3');
    expect([await ada.renew(), await bob.renew()]).toEqual([true, false]);
    await bob.leave();
    expect(await here()).toEqual(['Ada', 'Bob']);
    expect(await other.renew()).toBe(true);
    await ada.leave();
    expect(await ada.renew()).toBe(true);
    expect(await here()).toEqual(['Bob']);
  });
});

it('lists no rooms without subscribers', async () => {
  expect(await roomsInUse(callOf())).toEqual([]);
});
