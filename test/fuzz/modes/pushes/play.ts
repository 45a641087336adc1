/**
 * In each round a new connection asks for long replies, while another causes pushes to it. The replies must be those of
 * a quiet server, and the pushes must all arrive, in order.
 */
import { expect } from 'vitest';
import { Random } from '../../../support/random.js';
import type { Word } from '../../../support/raw-client.js';
import { NEAR, prepare, type Question } from './questions.js';
import { Reader } from './reader.js';

const HOT = `${NEAR}hot`;
const SHARD_CHANNEL = `${NEAR}news`;
/** A round has at most this many volleys of pushes, so that a slow machine does no more work. */
const VOLLEYS_MAX = 16;
/** Payloads are copied or shared, and are in a slab or not, by their length. */
const PADDINGS = [0, 0, 0, 0, 0, 0, 300, 3000, 5000, 70_000];

type Tracking = 'none' | 'keys' | 'broadcast' | 'redirect';

interface Plan {
  readonly questions: readonly Question[];
  readonly subscribes: boolean;
  readonly monitors: boolean;
  readonly tracking: Tracking;
  /** The reader reads nothing during this many volleys. */
  readonly pause: number;
  readonly paddings: readonly number[];
}

/** Each question has a round in turn, with up to two others before or behind it. */
function planOf(random: Random, all: readonly Question[], round: number, hasGroups: boolean): Plan {
  const main = all[round % all.length] as Question;
  const monitors = !main.usesData && random.chance(0.7);
  const allowed = all.filter(({ usesData }) => !monitors || !usesData);
  const questions = Array.from({ length: random.pick([0, 0, 0, 0, 1, 2]) }, () => random.pick(allowed));
  questions.splice(random.between(0, questions.length), 0, main);
  // A plain client of several groups cannot track with BCAST.
  const broadcasts: Tracking[] = hasGroups ? [] : ['broadcast', 'redirect'];
  const tracking = random.pick<Tracking>(['none', monitors ? 'none' : 'keys', ...broadcasts]);
  return {
    questions,
    // A client that does not subscribe takes other paths for scripts and transactions.
    subscribes: tracking === 'none' || random.chance(0.5),
    monitors,
    tracking,
    pause: random.chance(0.3) ? random.between(1, VOLLEYS_MAX) : 0,
    paddings: Array.from({ length: VOLLEYS_MAX }, () => random.pick(PADDINGS)),
  };
}

async function listen(reader: Reader, writer: Reader, { subscribes, monitors, tracking }: Plan): Promise<void> {
  const [, id = ''] = await reader.ask(['HELLO', 3], ['CLIENT', 'ID']);
  const track = ['CLIENT', 'TRACKING', 'ON'];
  const broadcast = [...track, 'BCAST', 'PREFIX', HOT];
  await writer.ask(['CLIENT', 'TRACKING', 'OFF']);
  if (tracking === 'redirect') await writer.ask([...broadcast, 'REDIRECT', id.slice(1, -2)]);
  else if (tracking !== 'none') await reader.ask(tracking === 'keys' ? track : broadcast);
  if (subscribes) {
    const events = `__keyspace@0__:${HOT}`;
    await reader.ask(['SUBSCRIBE', 'news', events], ['PSUBSCRIBE', 'new?'], ['SSUBSCRIBE', SHARD_CHANNEL], ['PING']);
  }
  if (monitors) await reader.ask(['MONITOR']);
}

/** Returns the place of the last reply with a value of HOT. */
async function checkReplies(reader: Reader, { questions, tracking }: Plan): Promise<number> {
  const read: Word[][] = tracking === 'keys' ? [['GET', HOT]] : [];
  let readAt = -1;
  for (const { requests } of questions) reader.send([...read, ...requests]);
  for (const { requests, replies, isOrdered } of questions) {
    for (const { place } of await reader.replies(read.length)) readAt = place;
    const normal = (text = ''): string => (isOrdered ? text : text.split('\r\n').sort().join());
    for (const [i, { text }] of (await reader.replies(replies.length)).entries()) {
      if (text !== replies[i] && normal(text) !== normal(replies[i]))
        throw new Error(`another reply to ${requests[i]?.[0]}: ${JSON.stringify(text.slice(0, 100))}`);
    }
  }
  return readAt;
}

/** Returns the payloads that it has published. */
async function causePushes(reader: Reader, writer: Reader, plan: Plan, isDone: () => boolean): Promise<string[]> {
  const payloads: string[] = [];
  for (const [i, padding] of plan.paddings.entries()) {
    const payload = `#${i}#`.padEnd(padding, `${i}`);
    payloads.push(payload);
    // Alone, a message does not wait for the shard that is busy with the reply.
    await writer.ask(['PUBLISH', 'news', payload], ['SPUBLISH', SHARD_CHANNEL, payload]);
    if (i % 3 === 1 || !plan.subscribes) await writer.ask(['INCR', HOT]);
    if (i + 1 === plan.pause) reader.socket.resume();
    if (isDone()) break;
  }
  return payloads;
}

async function checkMessages(reader: Reader, plan: Plan, payloads: readonly string[]): Promise<void> {
  const received = async (mark: string): Promise<string[]> => {
    const texts = () => reader.pushes.map(({ text }) => text).filter((text) => text.slice(0, 80).includes(mark));
    await reader.until(() => texts().length >= payloads.length, `pushes with ${JSON.stringify(mark)}`);
    return texts();
  };
  for (const mark of plan.subscribes ? ['\nmessage\r\n$4\r\nnews', '\npmessage', '\nsmessage'] : []) {
    expect((await received(mark)).map((text) => text.split('\r\n').at(-2))).toEqual(payloads);
  }
  if (!plan.monitors) return;
  const lines = await received('"PUBLISH" "news"');
  expect(lines.map((line) => Number(line.split('#')[1]))).toEqual([...payloads.keys()]);
}

async function playRound(reader: Reader, writer: Reader, plan: Plan): Promise<void> {
  await listen(reader, writer, plan);
  if (plan.pause !== 0) reader.socket.pause();
  let isDone = false;
  const checked = checkReplies(reader, plan).finally(() => {
    isDone = true;
  });
  const [readAt, payloads] = await Promise.all([checked, causePushes(reader, writer, plan, () => isDone)]);
  await checkMessages(reader, plan, payloads);
  if (plan.tracking === 'none') return;
  // A read is invalidated only once. If that has overtaken its reply, none follows now.
  await writer.ask(['INCR', HOT]);
  const invalidation = `>2\r\n$10\r\ninvalidate\r\n*1\r\n$${HOT.length}\r\n${HOT}\r\n`;
  await reader.until(
    () => reader.pushes.some(({ text, place }) => text === invalidation && place > readAt),
    'an invalidation',
  );
}

/** Plays `passes` rounds for each question. */
export async function playPushes(port: number, seed: number, passes: number, hasGroups: boolean): Promise<void> {
  const random = new Random(seed);
  const writer = new Reader(port);
  try {
    await writer.ask(['HELLO', 3]);
    const questions = await prepare(writer, hasGroups);
    await writer.ask(['CONFIG', 'SET', 'notify-keyspace-events', 'K$']);
    for (let round = 0; round < passes * questions.length; round++) {
      const plan = planOf(random, questions, round, hasGroups);
      const reader = new Reader(port);
      try {
        await playRound(reader, writer, plan);
      } catch (cause) {
        const names = plan.questions.flatMap(({ requests }) => requests.map(([name]) => name));
        throw new Error(`round ${round}: ${JSON.stringify({ ...plan, questions: names, paddings: undefined })}`, {
          cause,
        });
      } finally {
        reader.socket.destroy();
      }
    }
  } finally {
    writer.socket.destroy();
  }
}
