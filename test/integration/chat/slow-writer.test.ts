import { createServer } from 'ringshard';
import { expect, it, onTestFinished } from 'vitest';
import { type Call, Room } from '../../../src/http/chat/room/room.js';

it('removes a message that fifty others overtake before it is stored', async () => {
  const server = await createServer();
  onTestFinished(() => server.close());
  const client = server.client();
  const call: Call = (words) => client.call(...(words as [string, ...string[]]));
  const fast = new Room(call, 'room');
  const slow = new Room(async (words) => {
    if (words[0] === 'SET') for (let i = 0; i < 50; i++) await fast.say('Bob', 'hello');
    return call(words);
  }, 'room');
  await slow.say('Ada', 'late');
  expect(await call(['EXISTS', slow.messageKey(1)])).toBe(0);
  expect(await fast.recent()).toHaveLength(50);
});
