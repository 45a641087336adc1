import { expect, it } from 'vitest';
import { Room, Unannounced } from '../../../../../src/http/chat/room/room.js';

const REPLIES: Readonly<Record<string, unknown>> = { INCR: 1, TIME: ['1', '0'], GET: '1' };

function sayWith(errors: Readonly<Record<string, string>>): Promise<unknown> {
  const room = new Room(async ([name = '']) => {
    if (name in errors) throw new Error(errors[name]);
    return REPLIES[name];
  }, 'room');
  return room.say('Ada', 'hello');
}

it('reports a stored and published message as said, even if old ones cannot be deleted', async () => {
  expect(await sayWith({ GET: 'CLUSTERDOWN', DEL: 'UNKNOWNOUTCOME' })).toMatchObject({ n: 1, text: 'hello' });
});

it('never reports a message as refused once it may be stored', async () => {
  await expect(sayWith({ SET: 'UNKNOWNOUTCOME', GET: 'CLUSTERDOWN' })).rejects.toThrow('UNKNOWNOUTCOME');
  await expect(sayWith({ GET: 'CLUSTERDOWN', PUBLISH: 'CLUSTERDOWN' })).rejects.toThrow(Unannounced);
});
