/** The reader of plain HTTP requests against `node:http`, with the same bytes. */
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { Duplex } from 'node:stream';
import { setImmediate as nextIteration } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { type Head, headOf } from '../../../src/http/plain/head.js';
import { countNodeRequests, requestText, Wire } from '../../support/http/wire.js';
import { startHttpServer } from '../../support/http-server.js';
import { folderOf } from '../../support/load/folders.js';
import { Random } from '../../support/random.js';
import { ifThorough, SEED, sized } from '../../support/seed.js';
import { LOGIN, mutated, PASSWORD, usualRequest, withOddHead } from './requests.js';

const HEADER_LIMIT = 2048;
const replay = (round: number): string => `round ${round} of SEED=${SEED} npm test -- test/fuzz/http`;

async function readByNode(bytes: Buffer): Promise<object[]> {
  const seen: [IncomingMessage, ServerResponse][] = [];
  const server = createServer({ maxHeaderSize: HEADER_LIMIT }, (req, res) => seen.push([req, res]));
  const socket = new Duplex({ read() {}, write() {} });
  server.emit('connection', socket);
  socket.push(bytes);
  await nextIteration();
  const requests = seen.map(([req, { shouldKeepAlive: keepsAlive }]) => {
    const { method, url, httpVersion, headers, rawHeaders, complete, readableLength: bodyLength } = req;
    return {
      method,
      url,
      httpVersion,
      headers,
      rawHeaders,
      keepsAlive,
      bodyLength,
      complete: complete && !socket.destroyed,
    };
  });
  socket.destroy();
  return requests;
}

it('takes only heads that node:http reads alike, and ends the request at the same byte', async () => {
  const random = new Random(SEED);
  const rounds = sized(9000);
  let taken = 0;
  let previous: Head | undefined;
  for (let round = 0; round < rounds; round++) {
    const text = random.pick([mutated, mutated, withOddHead])(random, usualRequest(random, false));
    const head = headOf(Buffer.from(text, 'latin1'), HEADER_LIMIT, previous);
    if (head === undefined) continue;
    previous = head;
    taken++;
    const { method, url, length, fields } = head;
    const bytes = Buffer.alloc(length + fields.bodyLength, text, 'latin1');
    const expected = [{ method, url, ...fields, text: undefined, complete: true }];
    expect(await readByNode(bytes), `${replay(round)}: ${JSON.stringify(text.slice(0, length))}`).toEqual(expected);
  }
  expect(Math.min(taken, rounds - taken)).toBeGreaterThan(rounds / 10);
});

/** Sends the requests in one pipeline, cut at the ends of some and anywhere in others. */
async function sendCut(wire: Wire, random: Random, requests: readonly string[]): Promise<void> {
  let unsent = '';
  for (const request of requests) {
    unsent += request;
    while (random.chance(0.4)) {
      const at = random.chance(0.6) ? unsent.length : random.below(unsent.length);
      wire.send(unsent.slice(0, at));
      unsent = unsent.slice(at);
      for (let i = random.between(1, 3); i > 0; i--) await nextIteration();
    }
  }
  wire.send(unsent);
}

/** Returns the responses, without what differs from one time to the next. */
async function converse(wire: Wire, random: Random, isUpstash: boolean): Promise<string[]> {
  const before = wire.responses.length;
  const requests = Array.from({ length: random.between(1, 8) }, () => usualRequest(random, isUpstash));
  await sendCut(wire, random, requests);
  // At a malformed request, `node:http` drops whichever responses it has not sent yet. So there must be none.
  await wire.statuses(before + requests.length);
  const start = isUpstash ? 'GET /get/a' : 'GET /v1/keys/a';
  // Only a plain connection stays open after an offer to upgrade.
  const odd = withOddHead(random, requestText(start, [LOGIN])).replace('Upgrade: h2c', 'Other: h2c');
  await sendCut(wire, random, [odd]);
  await wire.statuses(before + requests.length + 1);
  await wire.send(requestText(start, [LOGIN, 'Connection: close'])).statuses();
  const texts = wire.responses.slice(before).map(({ head, body }) => {
    const lines = head.replace(/^(Date|Upstash-Sync-Token): .+/gm, '$1').split('\r\n');
    return `${lines.sort().join('\n')}\n${body}`;
  });
  return [...texts, wire.rest];
}

it.each([{ shards: 1 }, ...ifThorough<object>({ shards: 3 }, { appendonly: true })])(
  'gives the same responses and stores the same, wherever the bytes are cut: %o',
  async (options) => {
    const { server } = await startHttpServer({
      ...{ requirepass: PASSWORD, upstashPort: 'any', upstashToken: PASSWORD, dir: folderOf({}) },
      ...{ httpCorsOrigins: ['http://app.example'], httpHeaderLimit: HEADER_LIMIT, ...options },
    });
    onTestFinished(() => server.close());
    const client = server.client();
    await client.call('ACL', 'SETUSER', 'reader', 'on', '>word', '~a', '+@read');
    const byNode = countNodeRequests();
    const run = async (seed: number, isHandedOver: boolean) => {
      const isUpstash = seed % 4 === 0;
      await client.call('FLUSHALL');
      await Promise.all([client.call('HSET', 'hash', 'f', 'v'), client.call('SETRANGE', 'long', 70_000, 'x')]);
      const wire = await Wire.open(isUpstash ? server.upstashUrl : server.httpUrl);
      if (isHandedOver) await wire.send(requestText('OPTIONS /')).statuses(1);
      byNode.count = 0;
      const responses = await converse(wire, new Random(seed), isUpstash);
      const stored = await Promise.all([client.call('DBSIZE'), client.call('MGET', 'a', 'b', '', 'hash')]);
      return { outcome: { responses, stored }, byNode: byNode.count };
    };
    const random = new Random(SEED);
    const rounds = sized(300);
    let [plain, handedOver] = [0, 0];
    for (let round = 0; round < rounds; round++) {
      const seed = random.word();
      const [expected, actual] = [await run(seed, true), await run(seed, false)];
      expect(actual.outcome, replay(round)).toEqual(expected.outcome);
      plain += expected.byNode - actual.byNode;
      handedOver += actual.byNode;
    }
    expect(Math.min(plain, handedOver)).toBeGreaterThan(rounds);
  },
);
