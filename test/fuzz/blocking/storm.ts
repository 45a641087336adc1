/**
 * Many clients push, pop, move and unblock each other at once, while shards run at random moments and long commands
 * hold keys. Any order is right, as long as no element is lost or doubled and nobody waits for a list that exists.
 */
import assert from 'node:assert/strict';
import { setImmediate as untilImmediate } from 'node:timers/promises';
import type { Random } from '../../support/random.js';
import { type Arg, request } from '../../support/resp.js';
import type { Stack } from '../../support/stack.js';
import type { TestClient } from '../../support/test-client.js';
import { KEYS } from './requests.js';

const DATABASE = 2;
const REQUESTS = 60;

interface User {
  readonly client: TestClient;
  readonly id: string;
  readonly sent: Arg[][];
}

export async function connect(stack: Stack, database: number, protocol: number): Promise<[TestClient, string]> {
  const client = stack.connect();
  client.send(Buffer.concat([request('HELLO', protocol), request('SELECT', database), request('CLIENT', 'ID')]));
  await stack.settle();
  return [client, String(client.takeReplies()[2]).slice(1, -2)];
}

/** Returns the number of requests. */
export async function playStorm(stack: Stack, random: Random): Promise<number> {
  const users: User[] = [];
  for (let i = 0; i < 12; i++) {
    const [client, id] = await connect(stack, DATABASE, 2);
    users.push({ client, id, sent: [] });
  }
  const elements = new Set<string>();
  const key = () => random.pick(KEYS);
  const element = (padding: number) => {
    const name = `<${elements.size}>`;
    elements.add(name);
    return name + '.'.repeat(padding);
  };
  const commands: (() => Arg[])[] = [
    () => ['BLPOP', key(), key(), 0],
    () => ['BLMPOP', 0, 1, key(), 'RIGHT', 'COUNT', 5000],
    () => ['BLMOVE', key(), key(), 'LEFT', 'RIGHT', 0],
    () => ['LPUSH', key(), element(random.pick([0, 0, 0, 20_000, 600_000]))],
    () => ['RPUSH', key(), ...Array.from({ length: random.chance(0.1) ? 1500 : 2 }, () => element(0))],
    () =>
      random.pick([
        ['RPOP', key()],
        ['RENAMENX', key(), key()],
        ['LREM', key(), 0, 'none'],
      ]),
    () => ['CLIENT', 'UNBLOCK', random.pick(users).id],
  ];
  for (let i = 0; i < REQUESTS; i++) {
    const { client, sent } = random.pick(users);
    const words = random.pick(commands)();
    sent.push(words);
    client.send(request(...words));
    if (random.chance(0.3)) await untilImmediate();
    if (random.chance(0.7)) stack.stepShard(random.below(stack.shards.length));
  }
  await expectAll(stack, users, elements);
  return REQUESTS;
}

/** Unblocks everybody, and finds each element once: in a reply or in a list. */
async function expectAll(stack: Stack, users: readonly User[], elements: Set<string>): Promise<void> {
  const collect = (reply: Buffer) => {
    for (const name of String(reply).match(/<\d+>/g) ?? []) assert(elements.delete(name), `${name} came twice`);
  };
  const [admin] = await connect(stack, DATABASE, 2);
  const ask = async (...words: Arg[]) => {
    admin.send(request(...words));
    await stack.settle();
    return admin.takeBytes();
  };
  for (const { client, id, sent } of users) {
    for (;;) {
      for (const reply of client.takeReplies()) if ((sent.shift() as Arg[])[0] !== 'BLMOVE') collect(reply);
      if (sent[0] === undefined) break;
      const keys = sent[0].filter((word) => KEYS.includes(word as string)).slice(0, sent[0][0] === 'BLMOVE' ? 1 : 2);
      assert.equal(String(await ask('EXISTS', ...keys)), ':0\r\n', 'a client waits in vain');
      assert.equal(String(await ask('CLIENT', 'UNBLOCK', id)), ':1\r\n');
    }
    stack.disconnect(client);
  }
  for (const name of KEYS) collect(await ask('LPOP', name, 1e6));
  stack.disconnect(admin);
  assert.deepEqual([...elements], [], 'elements are lost');
}
