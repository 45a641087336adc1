/** Writes over one protocol and reads over another, for every ordered pair of protocols. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  type AllProtocols,
  PROTOCOLS,
  type Protocol,
  type Speaker,
  startAllProtocols,
} from '../support/speakers/index.js';

const BYTES = String.fromCharCode(...Array.from({ length: 256 }, (_, i) => i));
const VALUES = ['', 'x', 'a\r\nEND\r\n', BYTES, BYTES.repeat(400)];
const PAIRS = PROTOCOLS.flatMap((here) => PROTOCOLS.map((there) => [here, there] as const));
const WITH_FLAGS: readonly Protocol[] = ['text', 'meta', 'binary', 'UDP'];
const WITH_CONDITIONS: readonly Protocol[] = ['text', 'meta', 'binary', 'UDP', 'HTTP'];
const CONDITIONAL = PAIRS.filter(([here]) => WITH_CONDITIONS.includes(here));

describe.each([
  { shards: 1, dispatch: 'auto' as const },
  { shards: 3, dispatch: 'ring' as const },
])('with $shards shards, dispatch $dispatch', (options) => {
  let babel: AllProtocols;
  let keys = 0;
  const newKey = () => `key:${++keys}`;
  const of = (...names: readonly Protocol[]) => names.map((name) => babel.speakers[name]) as [Speaker, Speaker];
  beforeAll(async () => {
    babel = await startAllProtocols(options);
  });
  afterAll(() => babel.close());

  it.each(PAIRS)('a value: %s writes, %s reads', async (...names) => {
    const [here, there] = of(...names);
    for (const value of VALUES.filter(({ length }) => length <= here.mostBytes)) {
      const key = newKey();
      expect(await there.read(key)).toBeUndefined();
      await here.write(key, value);
      expect(await there.read(key)).toBe(value);
    }
  });

  it.each(PAIRS)('deletion: %s writes, %s deletes', async (...names) => {
    const [here, there] = of(...names);
    const key = newKey();
    await here.write(key, 'x');
    expect(await there.remove(key)).toBe(true);
    expect(await here.read(key)).toBeUndefined();
    expect(await there.remove(key)).toBe(false);
    expect(await here.remove(key)).toBe(false);
  });

  it.each(PAIRS)('append: %s writes, %s appends', async (...names) => {
    const [here, there] = of(...names);
    const key = newKey();
    await here.write(key, 'one');
    await there.append(key, '\r\n two');
    await here.append(key, '\xff');
    expect(await here.read(key)).toBe('one\r\n two\xff');
    expect(await there.read(key)).toBe('one\r\n two\xff');
  });

  it.each(PAIRS)('numbers: %s writes, %s increments', async (...names) => {
    const [here, there] = of(...names);
    const key = newKey();
    await here.write(key, '9');
    expect(await there.add(key, 5)).toBe(14);
    expect(await here.add(key, 90)).toBe(104);
    expect(await there.add(key, 1)).toBe(105);
    expect(await here.read(key)).toBe('105');
    await there.append(key, '0');
    expect(await here.add(key, 1)).toBe(1051);
  });

  it.each(PAIRS)('expiry: %s writes, %s reads and extends', async (...names) => {
    const [here, there] = of(...names);
    const [key, other, unending] = [newKey(), newKey(), newKey()];
    await here.write(key, 'x', 10);
    await here.write(other, 'y', 10);
    await here.write(unending, 'z');
    babel.server.clock.advance('8s');
    expect(await there.read(key)).toBe('x');
    await there.expire(key, 100);
    await there.expire(unending, 50);
    babel.server.clock.advance('4s');
    expect(await there.read(other)).toBeUndefined();
    expect(await there.remove(other)).toBe(false);
    expect(await here.read(key)).toBe('x');
    expect(await here.read(unending)).toBe('z');
    babel.server.clock.advance('50s');
    expect(await here.read(unending)).toBeUndefined();
    expect(await here.read(key)).toBe('x');
    babel.server.clock.advance('50s');
    expect(await here.read(key)).toBeUndefined();
    expect(await there.read(key)).toBeUndefined();
  });

  it.each(PAIRS)('expiry: %s writes with a TTL, %s without', async (...names) => {
    const [here, there] = of(...names);
    const key = newKey();
    await here.write(key, 'x', 10);
    await there.write(key, 'y');
    babel.server.clock.advance('1h');
    expect(await here.read(key)).toBe('y');
  });

  it.each(PAIRS.filter(([, there]) => WITH_FLAGS.includes(there)))('flags: %s writes, %s reads', async (...names) => {
    const [here, there] = of(...names);
    const key = newKey();
    await here.write(key, 'x');
    expect(await there.flags?.read(key)).toBe(0);
    if (here.flags === undefined) return;
    await here.flags.write(key, 'x', 4_000_000_007);
    expect(await there.flags?.read(key)).toBe(4_000_000_007);
    await here.append(key, 'y');
    expect(await there.flags?.read(key)).toBe(4_000_000_007);
  });

  it.each(PAIRS.filter(([here]) => WITH_FLAGS.includes(here)))(
    'flags: %s sets them, %s changes the value',
    async (...names) => {
      const [here, there] = of(...names);
      const key = newKey();
      await here.flags?.write(key, 'x', 77);
      await there.append(key, 'y');
      expect(await here.flags?.read(key)).toBe(77);
      await there.expire(key, 100);
      expect(await here.flags?.read(key)).toBe(77);
      await there.write(key, 'z');
      expect(await here.flags?.read(key)).toBe(0);
    },
  );

  it.each(CONDITIONAL)('conditions: %s has read, %s writes', async (...names) => {
    const [here, there] = of(...names);
    const key = newKey();
    const { tokenOf, writeIf } = here.conditions as NonNullable<Speaker['conditions']>;
    await there.write(key, 'one');
    const token = await tokenOf(key);
    expect(token).not.toBe('');
    expect(await tokenOf(key)).toBe(token);
    await there.write(key, 'two');
    expect(await writeIf(key, 'lost', token)).toBe(false);
    expect(await there.read(key)).toBe('two');
    expect(await writeIf(key, 'three', await tokenOf(key))).toBe(true);
    expect(await there.read(key)).toBe('three');
    const last = await tokenOf(key);
    await there.remove(key);
    expect(await writeIf(key, 'lost', last)).toBe(false);
    expect(await there.read(key)).toBeUndefined();
  });

  it.each(CONDITIONAL)('conditions: %s has read, %s increments and appends', async (...names) => {
    const [here, there] = of(...names);
    const key = newKey();
    const { tokenOf, writeIf } = here.conditions as NonNullable<Speaker['conditions']>;
    await here.write(key, '1');
    const first = await tokenOf(key);
    await there.add(key, 1);
    expect(await writeIf(key, 'lost', first)).toBe(false);
    const second = await tokenOf(key);
    await there.append(key, '0');
    expect(await writeIf(key, 'lost', second)).toBe(false);
    const third = await tokenOf(key);
    await there.expire(key, 100);
    expect(await writeIf(key, 'kept', third)).toBe(true);
  });

  it('all memcached protocols report the same CAS id', async () => {
    const key = newKey();
    await babel.speakers.HTTP.write(key, 'x');
    const tokens = await Promise.all(WITH_FLAGS.map((name) => babel.speakers[name].conditions?.tokenOf(key)));
    expect(new Set(tokens).size).toBe(1);
  });
});

it('all protocols see the same evictions', async () => {
  const babel = await startAllProtocols({
    maxmemory: '8mb',
    maxmemoryPolicy: 'allkeys-lru',
    maxmemoryCompression: false,
  });
  const speakers = Object.values(babel.speakers);
  const keys = Array.from({ length: speakers.length * 300 }, (_, i) => `key:${i}`);
  const value = 'v'.repeat(8_000);
  for (let at = 0; at < keys.length; at += speakers.length) {
    await Promise.all(speakers.map((speaker, i) => speaker.write(keys[at + i] as string, `${value}${at + i}`)));
  }
  let left = 0;
  for (const key of keys.filter((_, i) => i % 5 === 0)) {
    const seen = await Promise.all(speakers.map((speaker) => speaker.read(key)));
    expect(new Set(seen).size).toBe(1);
    if (seen[0] === undefined) continue;
    expect(seen[0]).toBe(`${value}${key.slice(4)}`);
    left++;
  }
  expect(left).toBeGreaterThan(0);
  expect(left).toBeLessThan(keys.length / 5);
  const evicted = Number(/evicted_keys:(\d+)/.exec(await babel.server.client().info('stats'))?.[1]);
  expect(evicted).toBeGreaterThan(0);
  await babel.close();
});
