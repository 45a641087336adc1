// A program written against release 0.5.0, commit 3708e44. It must keep working, changed only by the steps in upgrades.md: node 3708e44.mjs FOLDER
// FOLDER is built and has its development dependencies. A second argument runs one of the PARTS alone.
// It uses what that release's manual shows as the current way, and nothing that the manual calls deprecated or lists as going wrong.
// Where a port must be known in advance, it is one of 24700-24979, which the system never hands out by itself.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { generateKeyPairSync, randomBytes, sign, X509Certificate } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { subscribe, tracingChannel } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import https from 'node:https';
import { createRequire } from 'node:module';
import net from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';

const { deepEqual: same, match, ok, rejects } = assert;
const project = resolve(process.argv[2] ?? '.');
const part = process.argv[3];
/** The parts share one installation. Each has a folder of its own within it. */
const shared = process.argv[4];
const home = shared ?? mkdtempSync(join(tmpdir(), 'released-'));
const folder = mkdtempSync(join(home, 'part-'));
const children = new Set();
process.on('exit', () => {
  // A server that is only asked to stop would wait for its cluster first.
  for (const child of children) child.kill(part ? 'SIGKILL' : 'SIGTERM');
  if (!shared) rmSync(home, { recursive: true, force: true, maxRetries: 5 });
});
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

// The package's files are installed beside a program and its other packages. Test runners would treat a link otherwise.
const installed = (...names) => join(home, 'node_modules', ...names);
const manifestOf = (dir) => JSON.parse(readFileSync(join(dir, 'package.json'), 'utf8'));
const manifest = manifestOf(project);
if (!shared) {
  for (const file of ['package.json', ...manifest.files]) if (existsSync(join(project, file))) cpSync(join(project, file), installed('ringshard', file), { recursive: true });
  for (const name of new Set(['ioredis', 'redis', 'keyv', 'cache-manager', '@upstash/redis', '@upstash/ratelimit', 'jest', 'vitest', ...Object.keys(manifest.dependencies ?? {})])) {
    mkdirSync(dirname(installed(name)), { recursive: true });
    symlinkSync(join(project, 'node_modules', name), installed(name), 'junction');
  }
}
const write = (name, text) => writeFileSync(join(folder, name), text);
const textOf = (name) => readFileSync(resolve(folder, name), 'utf8');
write('program.mjs', 'export const load = (name) => import(name);');
const { load } = await import(pathToFileURL(join(folder, 'program.mjs')).href);
const require = createRequire(join(folder, 'program.cjs'));
// Resolved at once: Node.js may not follow links right after a stat of a socket or pipe.
const CLIENTS = { ioredis: require.resolve('ioredis'), redis: require.resolve('redis') };
const redis = () => require(CLIENTS.redis);
const { ConfigError, createServer, dropInServer, LOCK_SCRIPTS, ReplyError, WatchError } = await load('ringshard');
const binOf = (name, { bin } = manifestOf(installed(name))) => installed(name, bin[name] ?? bin);

const HOUR = 3600e3;
const Y2100 = new Date(4102444800000);
const SECRET = 'not-a-secret-but-test-data';
/** No busy machine may pass for an outage. */
const PATIENT = { timeout: '30s' };
const LIBRARY = `#!lua name=counters
redis.register_function('bump', function(keys, args) return redis.call('INCRBY', keys[1], args[1]) end)`;

const range = (length, make) => Array.from({ length }, (_, i) => make(i));
const words = (text) => text.trim().split(/\s+/);
/** Splits at spaces, except between « and ». */
const wordsOf = (line) => line.match(/«.*?»|\S+/g).map((word) => word.replace(/[«»]/g, ''));
const bytes = (text) => Buffer.from(text, 'latin1');
const floats = (...numbers) => Buffer.from(Float32Array.from(numbers).buffer);
const mapOf = (object) => new Map(Object.entries(object));
const setOf = (text) => new Set(words(text));
const ids = (entries) => entries.map(({ id }) => id);
const pairs = (flat) => Object.fromEntries(range(flat.length / 2, (i) => flat.slice(2 * i, 2 * i + 2)));
const pick = (object, names) => Object.fromEntries(words(names).map((name) => [name, object[name]]));
const is = async (promise, expected) => same(await promise, expected);
const hasAll = (what, found, names) => same({ [what]: [...setOf(names).difference(new Set(found))] }, { [what]: [] });
const succeeds = (promise) => promise.then(() => true, () => false);
const newDir = () => mkdtempSync(join(folder, 'dir-'));
const send = (c, line, ...more) => c.call(...wordsOf(line), ...more);
const transaction = async (c, ...lines) => (await Promise.all(['MULTI', ...lines, 'EXEC'].map((line) => send(c, line)))).at(-1);
const ioredis = (url, options) => new (require(CLIENTS.ioredis))(url, options).on('error', () => {});

async function until(what, attempt) {
  for (const end = performance.now() + 90e3; !(await attempt()); await sleep(50)) ok(performance.now() < end, `waited in vain for ${what}`);
}

/** For requests that may be repeated: these errors of a cluster ask for that. */
async function patiently(attempt) {
  for (const end = performance.now() + 90e3; ; await sleep(100)) {
    try {
      return await attempt();
    } catch (error) {
      if (!/^(LOADING|CLUSTERDOWN|TRYAGAIN|UNKNOWNOUTCOME)/.test(error.message) || performance.now() > end) throw error;
    }
  }
}

/** Each line has a command, and may have ` => ` with its reply as JSON, or with `-` and the start of its error. */
async function replies(c, lines) {
  for (const [line, reply] of lines.trim().split('\n').map((text) => text.trim().split(' => '))) {
    if (/^-(?!\d)/.test(reply)) await rejects(send(c, line), ({ message }) => message.startsWith(reply.slice(1)), line);
    else if (reply) same({ [line]: await send(c, line) }, { [line]: JSON.parse(reply) });
    else await send(c, line);
  }
}

const [FIRST_PORT, BLOCKS, BLOCK_PORTS] = [24700, 7, 40];
const listen = (port) => new Promise((done) => {
  const server = net.createServer((socket) => socket.destroy()).once('error', () => done(undefined));
  server.listen(port, '127.0.0.1', () => done(server));
});
let [block, tried] = [0, 0];

/** A part keeps a block of ports by listening on the first. Each of the others is tried before it is used, and used once. */
async function freePort() {
  if (block === 0) await until('a block of ports', async () => {
    for (let i = 0; i < BLOCKS && block === 0; i++) if ((await listen(FIRST_PORT + i * BLOCK_PORTS))?.unref()) block = FIRST_PORT + i * BLOCK_PORTS;
    return block;
  });
  while (++tried < BLOCK_PORTS) {
    const server = await listen(block + tried);
    if (server) return new Promise((done) => server.close(() => done(block + tried)));
  }
  assert.fail(`too few ports after ${block} are free`);
}

/** `count` objects, which have a port for each of the names. */
async function portsFor(count, names) {
  const all = range(count, () => ({}));
  for (const one of all) for (const name of words(names)) one[name] = await freePort();
  return all;
}

const listOf = (nodes) => nodes.map(({ port }) => `127.0.0.1:${port}`).join();

/** The first argument may be an object with further environment variables. */
function launch(...args) {
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(RINGSHARD_|REDIS|VALKEY_|UPSTASH_|KV_|NODE_TEST_|NODE_ENV|NEXT_|npm_)/.test(name)));
  if (typeof args[0] === 'object') Object.assign(env, args.shift());
  const child = spawn(process.execPath, args.map(String), { cwd: folder, env, stdio: 'pipe' });
  children.add(child);
  const run = { child, out: '', err: '', all: '', code: undefined };
  child.stdout.on('data', (data) => ((run.out += data), (run.all += data)));
  child.stderr.on('data', (data) => ((run.err += data), (run.all += data)));
  run.ended = once(child, 'close').then(([code]) => (children.delete(child), (run.code = code)));
  return run;
}

/** Runs Node, which must exit with `code`, and returns its standard output. */
async function node(code, ...args) {
  const run = launch(...args);
  same(await run.ended, code, `exit code ${run.code} of ${args.join(' ')}: ${run.all}`);
  return run.out;
}

const cli = (code, ...args) => node(code, binOf('ringshard'), ...args);
const settled = (url, nodes) => cli(0, 'cluster', 'wait', url, '--nodes', nodes, '--settled', '--timeout', '120s');
const statusOf = async (url) => JSON.parse(await cli(0, 'cluster', 'status', url, '--json'));

/** A client on a socket, with RESP2's replies as they are. */
async function plainClient(url, { socket, ...options } = {}) {
  const client = await redis().createClient({ RESP: 2, url, socket: { reconnectStrategy: false, connectTimeout: 60e3, ...socket }, ...options }).on('error', () => {}).connect();
  return { call: (...args) => client.sendCommand(args.map((arg) => (Buffer.isBuffer(arg) ? arg : String(arg)))) };
}

const isReady = (run) => until('the server to be ready', () => (same(run.code, undefined, run.all), run.all.includes('Ready to accept connections')));

/** Starts a server by the command line, and returns it with a client. */
async function started(line, { port, httpPort = 0, memcachedPort = 0, clusterPort }, env = {}) {
  const ports = `--bind 127.0.0.1 --http-bind 127.0.0.1 --port ${port} --http-port ${httpPort} --memcached-port ${memcachedPort} ${clusterPort ? `--cluster-port ${clusterPort}` : ''}`;
  const run = launch({ ...(clusterPort && { RINGSHARD_CLUSTER_SECRET: SECRET }), ...env }, binOf('ringshard'), ...wordsOf(`${line} ${ports}`));
  await isReady(run);
  const stop = async (signal = 'SIGTERM') => (run.child.kill(signal), same(await run.ended, signal === 'SIGKILL' ? null : 0, run.all));
  const url = `redis://127.0.0.1:${port}`;
  return { run, stop, port, url, httpUrl: `http://127.0.0.1:${httpPort}`, ...(await plainClient(url, { password: env.RINGSHARD_PASSWORD })) };
}

/** A socket that gathers all that it gets. */
async function socketTo(port) {
  const socket = net.connect({ port, host: '127.0.0.1', noDelay: true, allowHalfOpen: true }).setEncoding('latin1').on('error', () => {});
  const wire = { socket, text: '', hasEnded: false, sees: (pattern) => until(String(pattern), () => pattern.test(wire.text)) };
  socket.on('data', (text) => (wire.text += text));
  for (const event of ['end', 'close']) socket.on(event, () => (wire.hasEnded = true));
  await once(socket, 'connect');
  return wire;
}

/** Sends lines of memcached's text and meta protocols, and returns the lines of the replies. */
async function memcached(port, ...lines) {
  const wire = await socketTo(port);
  wire.socket.write([...lines, 'mn', ''].join('\r\n'));
  await wire.sees(/MN\r\n$/);
  return wire.text.split('\r\n').slice(0, -2);
}

function httpOf({ httpUrl }) {
  return async (method, path, body, headers = {}) => {
    const type = body === undefined ? {} : { 'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json' };
    const response = await fetch(httpUrl + path, { method, headers: { ...type, ...headers }, body: JSON.stringify(body) });
    const text = await response.text();
    return { status: response.status, headers: response.headers, body: text && /json/.test(response.headers.get('content-type')) ? JSON.parse(text) : text };
  };
}

const infoOf = async (c, section = 'everything') => Object.fromEntries(String(await c.call('INFO', section)).split('\r\n').map((line) => line.split(':')));
const configOf = async (c, names) => pairs(await c.call('CONFIG', 'GET', ...words(names)));
const metricsOf = async ({ httpUrl }) => (await fetch(`${httpUrl}/metrics`)).text();
/** The value of a metric, which may have further labels. */
const metric = (text, name, label = '') => Number(text.split('\n').find((line) => line.split(/[{ ]/)[0] === `ringshard_${name}` && line.includes(label))?.split(' ').at(-1));
/** Some metrics are only on the leader, so one node with each is enough. */
const hasMetrics = async (servers, list) => hasAll('lost metrics', (await Promise.all(servers.map(metricsOf))).join('\n').match(/^[a-z_0-9]+/gm), names()[list]);

// The embedded server and its client

async function strings(c) {
  await is(c.set('a', 'x', { ttl: '1h' }), true);
  await is(c.set('a', 'y', { onlyIf: 'new' }), false);
  await is(c.set('a', 'z', { keepTtl: true, onlyIf: 'existing' }), true);
  await is(c.set('b', 1, { expiresAt: Y2100 }), true);
  await is(Promise.all([c.get('a'), c.getBytes('a'), c.getSet('a', 'q')]), ['z', bytes('z'), 'z']);
  await c.mset({ m1: '1', m2: 2n });
  await c.mset([['m3', new Uint8Array([51])]]);
  await is(c.mget('m1', 'm2', 'm3', 'none'), ['1', '2', '3', null]);
  await is(Promise.all([c.incr('n'), c.incrBy('n', 4), c.decr('n'), c.decrBy('n', 1), c.incrByFloat('float', 1.5)]), [1, 5, 4, 3, 1.5]);
  await is(Promise.all([c.append('a', 'w'), c.strlen('a'), c.getRange('a', 0, 0), c.setRange('a', 1, 'v')]), [2, 2, 'q', 2]);
  await is(c.expire('a', '2h'), true);
  ok((await c.ttl('a')) > HOUR);
  await is(Promise.all([c.persist('a'), c.expireAt('a', Y2100), c.type('a'), c.rename('a', 'a2')]), [true, true, 'string', 'OK']);
  same([(await c.keys('m?')).length, await c.dbSize()], [3, 7]);
  await is(Promise.all([c.exists('m1', 'm2'), c.getDel('m1'), c.del('m2'), c.delMatch('m?'), c.ping()]), [2, '1', 1, 1, 'PONG']);
  await is(Promise.all([c.call('INCRBY', 'n', 5), c.callBytes('GET', 'a2'), c.call('INCRBY', 'big', 2n ** 60n)]), [8, bytes('qv'), 2n ** 60n]);
  await rejects(c.call('LPUSH', 'n', 'x'), (error) => error instanceof ReplyError && error.code === 'WRONGTYPE');
  await c.ready();
  await c.flushDb();
}

async function hashes(c) {
  await is(c.hset('h', { user: 'ada', visits: 1 }), 2);
  await is(c.hset('h', 'raw', bytes('\xff\0')), 1);
  await is(c.hset('h', new Map([['a', 1n]])), 1);
  await is(c.hset('h', [['a', 2], ['b', 3]]), 1);
  await is(c.hget('h', 'user'), 'ada');
  await is(c.hgetBytes('h', 'raw'), bytes('\xff\0'));
  await is(c.hmget('h', 'a', 'none'), ['2', null]);
  await is(c.hgetDel('h', 'a', 'none'), ['2', null]);
  await is(c.hdel('h', 'b', 'raw', 'none'), 2);
  await is(c.hincrBy('h', 'visits', 2), 3);
  await is(c.hincrByFloat('h', 'visits', 0.5), 3.5);
  await is(c.hgetAll('h'), mapOf({ user: 'ada', visits: '3.5' }));
  await is(c.hgetAll('none'), new Map());
  same((await c.hgetAllBytes('h')).sort(), [[bytes('user'), bytes('ada')], [bytes('visits'), bytes('3.5')]]);
  same([(await c.hkeys('h')).sort(), (await c.hvals('h')).sort()], [['user', 'visits'], ['3.5', 'ada']]);
  await is(Promise.all([c.hlen('h'), c.hstrlen('h', 'user'), c.hexists('h', 'user'), c.hexists('h', 'none')]), [2, 3, true, false]);
  same([(await c.hrandField('h')).length, (await c.hrandField('h', -5)).length], [1, 5]);
  same(new Map(await Array.fromAsync(c.hscan('h', { match: 'u*', count: 10 }))), mapOf({ user: 'ada' }));
  await is(c.hsetEx('h', { code: 4711 }, { ttl: '1h', onlyIf: 'new' }), true);
  await is(c.hsetEx('h', { code: 1 }, { ttl: '1h', onlyIf: 'new' }), false);
  await is(c.hsetEx('h', { code: 2 }, { keepTtl: true, onlyIf: 'existing' }), true);
  const [ttl, ...others] = await c.httl('h', 'code', 'user', 'none');
  ok(ttl > 3000e3 && ttl <= 3600e3);
  same(others, [Infinity, undefined]);
  await is(c.hexpire('h', ['code', 'none'], '2h', { onlyIf: 'later' }), [true, false]);
  await is(c.hexpireAt('h', ['user'], Y2100), [true]);
  await is(c.hexpireTime('h', 'user', 'visits', 'none'), [+Y2100, Infinity, undefined]);
  await is(c.hpersist('h', 'user', 'visits'), [true, false]);
  await is(c.hgetEx('h', ['visits'], { expiresAt: Y2100 }), ['3.5']);
  await is(c.hgetEx('h', ['code'], { persist: true }), ['2']);
  await is(c.hexpireTime('h', 'visits', 'code'), [+Y2100, Infinity]);
}

async function sets(c) {
  await is(c.sadd('s1', 'a', 'b', 'c', 'x'), 4);
  await is(c.sadd('s2', 'c', 'd'), 2);
  await is(c.srem('s1', 'x', 'none'), 1);
  await is(Promise.all([c.scard('s1'), c.sisMember('s1', 'a'), c.smisMember('s1', 'a', 'z')]), [3, true, [true, false]]);
  await is(c.smembers('s1'), setOf('a b c'));
  same((await c.smembersBytes('s2')).sort(), [bytes('c'), bytes('d')]);
  await is(Promise.all([c.sinter('s1', 's2'), c.sunion('s1', 's2'), c.sdiff('s1', 's2')]), [setOf('c'), setOf('a b c d'), setOf('a b')]);
  await is(Promise.all([c.sinterStore('s3', 's1', 's2'), c.sdiffStore('s3', 's1', 's2'), c.sunionStore('s3', 's1', 's2')]), [1, 2, 4]);
  await is(Promise.all([c.sinterCard(['s1', 's2']), c.sunionCard(['s1', 's2'], 3), c.sdiffCard(['s1', 's2'])]), [1, 3, 2]);
  await is(Promise.all([c.smove('s1', 's2', 'a'), c.smove('s1', 's2', 'none')]), [true, false]);
  same(new Set(await Array.fromAsync(c.sscan('s2', { match: '[ac]' }))), setOf('a c'));
  same([(await c.srandMember('s3')).length, (await c.srandMember('s3', -6)).length], [1, 6]);
  same(new Set([...(await c.spop('s3')), ...(await c.spop('s3', 5))]), setOf('a b c d'));
}

async function lists(c) {
  await is(c.rpush('l', 'a', 'b', 'a', 'c', 'd'), 5);
  await is(c.lpush('l', 'y', 'z'), 7);
  await is(Promise.all([c.lpop('l'), c.rpop('l'), c.lpop('none')]), ['z', 'd', null]);
  await is(Promise.all([c.llen('l'), c.lindex('l', -1), c.lpos('l', 'a'), c.lpos('l', 'a', { rank: -1, count: 0 })]), [5, 'c', [1], [3, 1]]);
  await c.lset('l', 0, 'x');
  await is(Promise.all([c.linsert('l', 'after', 'b', 'B'), c.linsert('l', 'before', 'none', 'B'), c.lrem('l', -1, 'a')]), [true, false, 1]);
  await c.ltrim('l', 0, 3);
  await is(c.lrange('l'), ['x', 'a', 'b', 'B']);
  await is(c.lrangeBytes('l', 0, 0), [bytes('x')]);
  await is(c.lmove('l', 'l2', 'left', 'right'), 'x');
  await is(c.lmpop(['none', 'l'], 'right', 2), ['l', ['B', 'b']]);
}

async function sortedSets(c) {
  await is(c.zadd('z', { ada: 31, bob: 17, eve: 5, low: -Infinity }), 4);
  await is(c.zadd('z', new Map([['ada', 1], ['dan', 20]]), { onlyTo: 'higher' }), 1);
  await is(c.zadd('z', [['new', 1]], { onlyIf: 'existing' }), 0);
  await is(c.zincrBy('z', 0.5, 'bob'), 17.5);
  await is(Promise.all([c.zcard('z'), c.zcount('z', '(5', Infinity), c.zscore('z', 'low'), c.zmscore('z', 'ada', 'none')]), [5, 3, -Infinity, [31, null]]);
  await is(Promise.all([c.zrank('z', 'eve'), c.zrevRank('z', 'ada'), c.zrank('z', 'none')]), [1, 0, null]);
  await is(c.zrem('z', 'low', 'none'), 1);
  await is(c.zrange('z'), ['eve', 'bob', 'dan', 'ada']);
  await is(c.zrange('z', '(5', Infinity, { by: 'score', offset: 1, count: 1 }), ['dan']);
  await is(c.zrangeWithScores('z', 0, 1, { reverse: true }), [['ada', 31], ['dan', 20]]);
  await is(c.zrangeBytes('z', 0, 0), [bytes('eve')]);
  await is(c.zrangeStore('z2', 'z', 0, 1), 2);
  await is(c.zunion(['z', 'z2'], { weights: [1, 2] }), [['eve', 15], ['dan', 20], ['ada', 31], ['bob', 52.5]]);
  await is(c.zinter(['z', 'z2'], { aggregate: 'max' }), [['eve', 5], ['bob', 17.5]]);
  await is(c.zdiff(['z', 'z2']), [['dan', 20], ['ada', 31]]);
  await is(Promise.all([c.zinterStore('z3', ['z', 'z2']), c.zdiffStore('z3', ['z', 'z2']), c.zunionStore('z3', ['z', 'z2'], { aggregate: 'count' })]), [2, 2, 4]);
  await is(c.zremRange('z3', 2, 2, { by: 'score' }), 2);
  await is(c.zrange('z3', '(ada', '+', { by: 'lex' }), ['dan']);
  same((await c.zrandMember('z', 9)).sort(), ['ada', 'bob', 'dan', 'eve']);
  same(new Map(await Array.fromAsync(c.zscan('z', { match: 'b*' }))), mapOf({ bob: 17.5 }));
  await is(Promise.all([c.zpopMin('z'), c.zpopMax('z'), c.zmpop(['none', 'z'], 'max', 5)]), [[['eve', 5]], [['ada', 31]], ['z', [['dan', 20], ['bob', 17.5]]]]);
}

async function streams(c) {
  for (const n of [1, 2, 3, 4, 5, 6]) await is(c.xadd('x', { n }, { id: `${n}-0`, maxLength: 5 }), `${n}-0`);
  match(await c.xadd('x2', [['a', 1], ['a', 2]]), /^\d{13}-\d+$/);
  same((await c.xrangeBytes('x2'))[0].fields, [[bytes('a'), bytes('1')], [bytes('a'), bytes('2')]]);
  await is(Promise.all([c.xtrim('x', { minId: '3' }), c.xdel('x', '6-0', '9-0'), c.xlen('x')]), [1, 1, 3]);
  const [newest] = await c.xrange('x', { reverse: true, count: 1 });
  same([newest.id, newest.fields], ['5-0', mapOf({ n: '5' })]);
  same(ids(await c.xrange('x', { min: '(3-0', max: '4' })), ['4-0']);
  const [read] = await c.xread({ x: '3-0' }, { count: 1 });
  same([read.key, read.id, read.fields], ['x', '4-0', mapOf({ n: '4' })]);
  await is(Promise.all([c.xgroupCreate('x', 'g', '0'), c.xgroupCreate('x', 'g')]), [true, false]);
  same(ids(await c.xreadGroup('g', 'ada', { x: '>' })), ['3-0', '4-0', '5-0']);
  await is(c.xack('x', 'g', '3-0'), 1);
  same(ids(await c.xreadGroup('g', 'ada', { x: '0' }, { count: 1 })), ['4-0']);
  same(ids(await c.xclaim('x', 'g', 'bob', 0, '5-0')), ['5-0']);
  same((await c.xpending('x', 'g', { consumer: 'bob' })).map(({ id, consumer, deliveries, idle }) => [id, consumer, deliveries, typeof idle]), [['5-0', 'bob', 2, 'number']]);
  await c.xdel('x', '4-0');
  const { next, entries, deleted } = await c.xautoClaim('x', 'g', 'eve', 0);
  same([next, ids(entries), deleted], ['0-0', ['5-0'], ['4-0']]);
  const [group] = await c.xinfoGroups('x');
  same([group.name, group.consumers, group.pending, group.lastDeliveredId, 'entriesRead' in group, 'lag' in group], ['g', 3, 1, '5-0', true, true]);
  same((await c.xinfoConsumers('x', 'g')).map(({ name, pending, idle, inactive }) => [name, pending, typeof idle, typeof inactive]).at(-1), ['eve', 1, 'number', 'number']);
  await is(c.xgroupDelConsumer('x', 'g', 'eve'), 1);
  await c.xgroupSetId('x', 'g', '0');
  same(ids(await c.xreadGroup('g', 'ada', { x: '>' }, { noAck: true, claim: '1h' })), ['3-0', '5-0']);
  await is(Promise.all([c.xpending('x', 'g'), c.xgroupDestroy('x', 'g')]), [[], true]);
}

async function transactions(c, other) {
  await is(c.multi().incr('visits').set('first', 'ada', { onlyIf: 'new' }).hset('mh', { a: 1 }).hgetAll('mh').exec(), [1, true, 1, mapOf({ a: '1' })]);
  await assert.rejects(c.multi().incr('first').incr('visits').exec(), ReplyError);
  const [failed, done] = await c.multi().incr('mh').incr('visits').execSettled();
  same([failed.status, failed.reason.code, done], ['rejected', 'WRONGTYPE', { status: 'fulfilled', value: 3 }]);
  await c.set('stock', 5);
  let runs = 0;
  const take = async (tx) => {
    const stock = await tx.get('stock');
    if (++runs === 1) await other.decr('stock');
    return [stock, ...(await tx.multi().decr('stock').rpush('orders', 'ada').exec())];
  };
  await is(c.transaction(['stock'], take), ['4', 3, 1]);
  runs = 0;
  await assert.rejects(c.transaction('stock', take, { attempts: 1 }), WatchError);
  await is(c.eval("return redis.call('INCRBY', KEYS[1], ARGV[1])", ['visits'], [2]), 5);
  await is(c.eval("return { cjson.encode({ 1, 2 }), cmsgpack.unpack(cmsgpack.pack('a')), bit.band(6, 3), struct.size('>I2'), redis.sha1hex(''):sub(1, 4) }"), ['[1,2]', 'a', 2, 2, 'da39']);
  await is(c.call('EVALSHA', await c.call('SCRIPT', 'LOAD', 'return ARGV[1]'), 0, 'x'), 'x');
  await is(c.call('FUNCTION', 'LOAD', LIBRARY), 'counters');
  await is(c.fcall('bump', ['visits'], [10]), 15);
  await is(c.multi().eval("return redis.call('INCR', KEYS[1])", ['visits']).fcall('bump', 'visits', [1]).exec(), [16, 17]);
}

async function waiting(c, other) {
  await c.xgroupCreate('w:x', 'g');
  const waits = Promise.all([
    c.blpop(['w:none', 'w:1']), c.brpop('w:2', { timeout: '2m' }), c.blmpop('w:3', 'left', 2), c.blmove('w:4', 'w:to', 'right', 'left'),
    c.bzpopMin('w:5'), c.bzpopMax('w:6'), c.bzmpop('w:7', 'min', 2), c.callBlocking(['BLPOP', 'w:8', 0], { bytes: true }),
    c.xread({ 'w:x': '0-0' }, { block: 0 }).then(ids), c.xreadGroup('g', 'me', { 'w:x': '>' }, { block: '2m' }).then(ids),
  ]);
  await until('ten blocked clients', async () => /blocked_clients:10\b/.test(await c.info('clients')));
  for (const n of [1, 2, 3, 4, 8]) await other.rpush(`w:${n}`, 'a', 'b');
  for (const n of [5, 6, 7]) await other.zadd(`w:${n}`, { a: 1, b: 2 });
  await other.xadd('w:x', { a: 1 }, { id: '7-0' });
  await is(waits, [['w:1', 'a'], ['w:2', 'b'], ['w:3', ['a', 'b']], 'b', ['w:5', 'a', 1], ['w:6', 'b', 2], ['w:7', [['a', 1], ['b', 2]]], [bytes('w:8'), bytes('a')], ['7-0'], ['7-0']]);
  await is(Promise.all([c.blpop('w:none', { timeout: 20 }), c.xread({ 'w:x': '7-0' }, { block: '20ms' })]), [null, []]);
  const controller = new AbortController();
  const aborted = c.blpop('w:none', { signal: controller.signal });
  controller.abort(new Error('no longer needed'));
  await assert.rejects(aborted, /no longer needed/);
  const ended = other.blpop('w:none');
  await other.close();
  same([await ended, other.isClosed], [null, true]);
}

async function locks(c, other) {
  const first = await c.lock('lock', { lease: '10m', wait: '2m' });
  ok(first.token > 0 && first.remainingMs > 0 && first.remainingMs <= 600e3);
  await is(other.lock('lock', { lease: '10m' }), null);
  await is(first.renew('20m'), true);
  const next = other.lock('lock', { lease: '10m', wait: '2m' });
  await is(first.release(), true);
  const second = await next;
  ok(second.token > first.token);
  await is(Promise.all([first.renew(), first.release(), second.release()]), [false, false, true]);
  const token = await c.eval(LOCK_SCRIPTS.acquire, ['lock'], ['me', 600e3]);
  ok(token > second.token);
  await is(other.eval(LOCK_SCRIPTS.renew, ['lock'], ['me', token, 600e3]), 1);
  await is(other.eval(LOCK_SCRIPTS.release, ['lock'], ['me', token]), 1);
}

async function documents(c, plain, server) {
  await replies(plain, String.raw`
    JSON.SET j $ {"z":"a","list":[1,2],"on":true,"items":[{"sku":"a","n":1},{"sku":"B","n":4}],"note":null} => "OK"
    JSON.SET j $.z 1 NX => null
    JSON.SET j $.none 1 XX => null
    TYPE j => "ReJSON-RL"
    GET j => -WRONGTYPE
    JSON.OBJKEYS j $ => [["z","list","on","items","note"]]
    JSON.NUMINCRBY j $.items[?(@.sku=="a")].n 2 => "[3]"
    JSON.NUMMULTBY j $.items[?(@.sku=~"(?i)^b"&&@.n>1)].n 2 => "[8]"
    JSON.GET j $..n => "[3,8]"
    JSON.GET j $.items[-1].n => "[8]"
    JSON.ARRAPPEND j $.list 4 5 => [4]
    JSON.ARRINSERT j $.list 2 3 => [5]
    JSON.GET j $.list[0:5:2] => "[1,3,5]"
    JSON.ARRINDEX j $.list 3 => [2]
    JSON.ARRPOP j $.list => ["5"]
    JSON.ARRTRIM j $.list 1 2 => [2]
    JSON.ARRLEN j $['list','z'] => [2,null]
    JSON.RESP j $.list => [["[",2,3]]
    JSON.STRAPPEND j $.z "bc" => [3]
    JSON.STRLEN j $.z => [3]
    JSON.TOGGLE j $.on => [0]
    JSON.TYPE j $.on => ["boolean"]
    JSON.CLEAR j $.list => 1
    JSON.MERGE j $ {"note":null} => "OK"
    JSON.DEL j $.items => 1
    JSON.OBJLEN j => 3
    PEXPIREAT j ${+Y2100}
    JSON.SET j $.z 9007199254740993
    PEXPIRETIME j => ${+Y2100}
    JSON.GET j => "{\"z\":9007199254740993,\"list\":[],\"on\":false}"
    JSON.MSET j1 $ [1] j2 $ [2] => "OK"
    JSON.MSET j1 $ [3] j2 $ [ => -
    JSON.MGET j1 none j2 $[0] => ["[1]",null,"[2]"]
    JSON.FORGET j1 => 1`);
  await is(c.jsonSet('doc', { n: 1, list: ['é'], gone: 1 }), true);
  await is(c.jsonSet('doc', 2, { path: '$.n', onlyIf: 'new' }), false);
  await is(Promise.all([c.jsonNumIncrBy('doc', '$.n', 2), c.jsonArrAppend('doc', '$.list', {}), c.jsonMerge('doc', { m: true }), c.jsonDel('doc', '$.gone')]), [[3], [2], true, 1]);
  await is(Promise.all([c.jsonGet('doc'), c.jsonSelect('doc', '$.list[0]'), c.jsonGet('none')]), [{ n: 3, list: ['é', {}], m: true }, ['é'], undefined]);
  const url = `${server.httpUrl}/v1/keys/web`;
  ok((await fetch(`${url}?type=json`, { method: 'PUT', headers: { 'content-type': 'application/json' }, body: '{"a":1,"b":2}' })).ok);
  ok((await fetch(url, { method: 'PATCH', headers: { 'content-type': 'application/merge-patch+json' }, body: '{"a":null}' })).ok);
  const response = await fetch(url);
  same([response.headers.get('ringshard-type'), await response.json(), await c.jsonGet('web')], ['json', { b: 2 }, { b: 2 }]);
}

async function filters(c, plain) {
  await replies(plain, `
    BF.RESERVE b 0.000001 1000 EXPANSION 4 => "OK"
    BF.RESERVE b 0.01 10 => -ERR
    BF.ADD b ada => 1
    BF.MADD b ada bob => [0,1]
    BF.INSERT b NOCREATE ITEMS cy => [1]
    BF.EXISTS b other => 0
    BF.CARD b => 3
    BF.INFO b CAPACITY => [1000]
    TYPE b => "MBbloom--"`);
  for (let at = 0, chunk; ([at, chunk] = await c.callBytes('BF.SCANDUMP', 'b', at))[0] !== 0; ) await c.call('BF.LOADCHUNK', 'b2', at, chunk);
  await replies(plain, 'BF.MEXISTS b2 cy other => [1,0]');
  await c.bfReserve('f', { errorRate: 1e-6, capacity: 2, expansion: 3 });
  await is(Promise.all([c.bfAdd('f', 'a'), c.bfMAdd('f', 'a', 'b'), c.bfInsert('f', ['c'], { noCreate: true })]), [true, [false, true], [true]]);
  await is(Promise.all([c.bfExists('f', 'a'), c.bfMExists('f', 'c', 'other'), c.bfCard('f')]), [true, [true, false], 3]);
  const { capacity, filters, items, expansion } = await c.bfInfo('f');
  same([capacity, filters, items, expansion], [8, 2, 3, 3]);
}

async function tagsAndLeases(c, plain, server) {
  await replies(plain, `
    CACHE.SET page v EX 3600 STALE ${HOUR} TAGS pages => "OK"
    CACHE.GET page => ["fresh","v",null]
    CACHE.SET n 1 TAGS t
    INCR n
    RENAME n renamed
    COPY renamed plain
    CACHE.TAGS plain => ["t"]
    SET plain x
    CACHE.STALE t
    CACHE.GET renamed => ["stale","2",null]
    GET renamed => "2"
    CACHE.INVALIDATE other t
    MGET renamed plain page => [null,"x","v"]
    MSET m:1 a m:2 b
    DELMATCH m:* => 2`);
  const lease = async (key, ...expected) => {
    const [state, value, token] = await plain.call('CACHE.LEASE', key, HOUR, 't');
    same([state, value, token !== null], [...expected, true]);
    return token;
  };
  await replies(plain, `CACHE.RELEASE k ${await lease('k', 'miss', null)}`);
  await replies(plain, `
    CACHE.LEASE k 1000 => ["loading",null,null]
    GET k => null
    CACHE.INVALIDATE t
    CACHE.SET k late LEASE ${await lease('k', 'miss', null)} => null`);
  const token = await lease('k', 'miss', null);
  const waiting = c.call('CACHE.BLEASE', 'k', HOUR, 0);
  await replies(plain, `CACHE.SET k loaded LEASE ${token} => "OK"\nCACHE.TAGS k => ["t"]`);
  await is(waiting, ['fresh', 'loaded', null]);
  server.clock.advance('90m');
  await lease('page', 'stale', 'v');
  await replies(plain, 'CACHE.LEASE page 1000 => ["refreshing","v",null]');
  await caches(c, 'embedded');
}

async function caches(cache, key) {
  let loads = 0;
  const get = () => cache.cached(key, { ttl: '1h', stale: '1h', lease: '5m', tags: [key] }, async () => ({ n: ++loads }));
  await is(Promise.all([get(), get(), get()]), Array(3).fill({ n: 1 }));
  await cache.invalidate(key);
  await is(get(), { n: 2 });
  await cache.invalidate([key], { stale: true });
  await is(get(), { n: 2 });
  await until('the refresh', async () => (await get()).n === 3);
  await rejects(cache.cached(`${key}:2`, {}, () => Promise.reject(new Error('no luck'))), /no luck/);
  for (const value of [null, 'not loaded']) await is(cache.cached(`${key}:2`, {}, async () => value), null);
}

async function otherCommands(c, plain) {
  await replies(plain, `
    SET lock me
    DELIFEQ lock you => 0
    DELIFEQ lock me => 1
    XADD x ${+Y2100}-1 a 1
    XCFGSET x IDMP-DURATION 600 IDMP-MAXSIZE 10 => "OK"
    XIDMPRECORD x shop old ${+Y2100}-1 => "OK"
    XADD x IDMP shop old * a 1 => "${+Y2100}-1"
    XADD x IDMP shop new * a 2 => "${+Y2100}-2"
    XADD x IDMP shop new * a 2 => "${+Y2100}-2"
    XADD x IDMPAUTO auto * a 3 => "${+Y2100}-3"
    XADD x IDMPAUTO auto * a 3 => "${+Y2100}-3"
    XREAD MAXCOUNT 1 STREAMS x 0 => [["x",[["${+Y2100}-1",["a","1"]]]]]
    XREAD MAXSIZE 1 STREAMS x 0 => [["x",[["${+Y2100}-1",["a","1"]]]]]
    GEOADD g 13.38 52.52 in 13.31 52.58 out
    GEOSEARCH g BYPOLYGON 3 13.3 52.5 13.4 52.5 13.4 52.6 => ["in"]`);
  const script = "#!lua flags=allow-key-locking\nreturn server.call('INCR', KEYS[1])";
  await is(c.eval(script, ['count']), 1);
  await is(c.call('SCRIPT', 'SHOW', await c.call('SCRIPT', 'LOAD', script)), script);
}

async function collectionsOverHttp(server) {
  const http = httpOf(server);
  const status = async (...request) => (await http(...request)).status;
  const get = async (path) => (await http('GET', `/v1/keys/${path}`)).body;
  await is(status('PUT', '/v1/keys/web:h?type=hash&ttl=1h', { name: 'Ada', born: 1815 }), 201);
  await is(status('PATCH', '/v1/keys/web:h', { city: 'London', born: null }), 204);
  const { body, headers } = await http('GET', '/v1/keys/web:h');
  same([body, headers.get('ringshard-type'), headers.get('ringshard-length')], [{ name: 'Ada', city: 'London' }, 'hash', '2']);
  ok(Number(headers.get('ringshard-ttl')) > 3000);
  await is(status('GET', '/v1/keys/web:h', undefined, { 'if-none-match': headers.get('etag') }), 304);
  await is(status('PATCH', '/v1/keys/web:h', { city: 'Paris' }, { 'if-match': headers.get('etag') }), 204);
  await is(status('PATCH', '/v1/keys/web:h', { city: 'Rome' }, { 'if-match': headers.get('etag') }), 412);
  await is(status('POST', '/v1/keys/web:s?type=set', ['a', 'b']), 201);
  await is(status('PATCH', '/v1/keys/web:s', { remove: ['a'], add: ['c'] }), 204);
  same((await get('web:s')).sort(), ['b', 'c']);
  await is(status('PATCH', '/v1/keys/web:l?type=list', { append: ['a', 'b', 'a', 'z'] }), 201);
  await is(status('PATCH', '/v1/keys/web:l', { set: { '-1': 'c' }, remove: ['a'], prepend: ['x', 'y'], append: ['d', 'e'], trim: [0, 4] }), 204);
  await is(Promise.all([get('web:l'), get('web:l?offset=-2&limit=1'), get('web:l?limit=1&encoding=base64')]), [['x', 'y', 'b', 'c', 'd'], ['c'], ['eA==']]);
  await is(status('PUT', '/v1/keys/web:z?type=zset', [{ member: 'ada', score: 1.5 }, { member: 'eve', score: 3 }]), 201);
  await is(status('PATCH', '/v1/keys/web:z', { bob: 7, top: 'inf', eve: null }), 204);
  await is(get('web:z?min=(1.5&max=7'), [{ member: 'bob', score: 7 }]);
  const page = await http('GET', '/v1/keys/web:z?order=desc&limit=2');
  same(page.body, [{ member: 'top', score: 'Infinity' }, { member: 'bob', score: 7 }]);
  await is(get(`web:z${/^<(\?.*)>; rel="next"/.exec(page.headers.get('link'))[1]}`), [{ member: 'ada', score: 1.5 }]);
  await is(status('PUT', '/v1/keys/web:x?type=stream', [1, 2, 3].map((n) => ({ id: `${n}-0`, fields: { n } }))), 201);
  const id = (await http('PATCH', '/v1/keys/web:x', { remove: ['2-0'], append: [{ fields: { user: 'bob' } }], maxLength: 2 })).headers.get('ringshard-entry');
  await is(get('web:x'), [{ id: '3-0', fields: { n: '3' } }, { id, fields: { user: 'bob' } }]);
  await is(get('web:x?min=(3-0').then(ids), [id]);
  same((await http('GET', '/v1/keys?match=web:*&type=zset&count=1000')).body.keys, ['web:z']);
  same((await http('POST', '/v1/keys:batch', { operations: [{ op: 'get', key: 'web:h', type: 'hash' }] })).body, { results: [{ value: { name: 'Ada', city: 'Paris' } }] });
  same((await http('POST', '/v1/commands', ['HGETALL', 'web:h'])).body, { result: { name: 'Ada', city: 'Paris' } });
  same((await http('POST', '/v1/commands', ['BLPOP', 'web:none', 0])).body, { result: null });
  same((await http('POST', '/v1/commands?db=2', { atomic: true, commands: [['DECR', 'a'], ['INCR', 'b'], ['EVAL', 'return 7', 0]] })).body, { results: [{ result: -1 }, { result: 1 }, { result: 7 }] });
  await is(status('DELETE', '/v1/keys/web:s'), 204);
}

/** The client and HTTP must behave alike without a log and with one. */
async function embedded(options) {
  await using server = await createServer({ httpPort: 'any', shards: 2, dir: newDir(), ...options });
  const [c, plain] = [server.client(), await plainClient(server.url)];
  for (const family of [strings, hashes, sets, lists, sortedSets, streams, transactions, waiting, locks]) await family(c, server.client({ database: 0, name: 'other' }));
  same(new Set(await Array.fromAsync(c.scan({ match: 's?', type: 'set' }))), setOf('s1 s2'));
  await collectionsOverHttp(server);
  await c.hexpire('h', ['code'], '1h');
  const lock = await c.lock('lock', { lease: '1h' });
  server.clock.advance('2h');
  await is(Promise.all([c.hget('h', 'code'), lock.renew()]), [null, false]);
  await c.flushAll();
  for (const family of [documents, filters, otherCommands, tagsAndLeases]) await family(c, plain, server);
  hasAll('lost commands', await c.call('COMMAND', 'LIST'), names().commands);
  await hasMetrics([server], 'metrics');
}

/** The README's example, and the rest of the server's members. */
async function embedding() {
  const [lines, ended] = [[], Promise.withResolvers()];
  const server = await createServer({ port: 0, maxmemory: '64mb', requirepass: 'secret', onLog: (line) => lines.push(line), onEnd: ended.resolve });
  const client = server.client();
  await client.set('greeting', 'hello', { ttl: '1h' });
  await is(client.get('greeting'), 'hello');
  server.clock.advance('1h');
  await is(client.get('greeting'), null);
  match(server.url, new RegExp(`^redis://.*127\\.0\\.0\\.1:${server.port}$`));
  match(await client.info('server'), /^ringshard_version:\d+\.\d+\.\d+/m);
  await rejects(createServer({ maxmemory: 'much' }), ConfigError);
  same(typeof require('ringshard').createServer, 'function');
  client.call('SHUTDOWN').catch(() => {});
  same([await ended.promise, lines.length > 0], [0, true]);
  for (const name of words('. ./ioredis ./ioredis-mock ./redis ./vitest ./jest ./node-test ./mocha ./bun ./register ./cache ./next'))
    ok(existsSync(installed('ringshard', JSON.stringify(manifest.exports[name]).match(/"types":"(.*?)"/)[1])), `types of ${name}`);
  for (const file of words('dist/main.js examples/systemd/ringshard.conf examples/systemd/ringshard.service examples/grafana/alerts.yml')) ok(existsSync(installed('ringshard', file)), file);
}

// Redis clients, memcached and HTTP

async function redisClients() {
  const server = await createServer();
  const [c, io] = [await plainClient(server.url), ioredis(server.url)];
  await replies(c, `
    SET greeting hello EX 600 => "OK"
    HSET session:1 user Ada theme dark => 2
    ZADD scores 42 Ada 17 Bob => 2
    SET stock 3
    WATCH stock
    MULTI
    DECR stock => "QUEUED"
    RPUSH buyers ada
    EXEC => [2,1]
    WATCH stock`);
  await is(io.decr('stock'), 1);
  await replies(c, `
    MULTI
    DECR stock
    EXEC => null
    MULTI
    NOSUCHCOMMAND => -ERR
    EXEC => -EXECABORT
    SCRIPT LOAD «return redis.call('INCRBY', KEYS[1], ARGV[1])» => "8cd00688c05c46bde4a2e60658ef20a2e5c0b248"
    EVALSHA 8cd00688c05c46bde4a2e60658ef20a2e5c0b248 1 visits 5 => 5
    ACL SETUSER app on >secret ~app:* %R~shared:* &app:* +@all -@dangerous => "OK"
    CONFIG SET maxmemory 1gb maxmemory-policy allkeys-lru notify-keyspace-events Ex => "OK"`);
  await replies(await plainClient(server.url, { username: 'app', password: 'secret' }), 'SET app:1 x => "OK"\nGET shared:1 => null\nSET shared:1 x => -NOPERM\nCACHE.INVALIDATE t => -NOPERM');
  same(pick(await infoOf(c), 'maxmemory_human maxmemory_policy evicted_keys'), { maxmemory_human: '1.00G', maxmemory_policy: 'allkeys-lru', evicted_keys: '0' });

  const listener = await socketTo(server.port);
  listener.socket.write('HELLO 3\r\nCLIENT TRACKING ON\r\nGET stock\r\nSUBSCRIBE news __keyevent@0__:expired\r\n');
  await listener.sees(/expired\r\n:2\r\n/);
  await replies(c, 'PUBLISH news hello => 1\nDEL stock');
  server.clock.advance('1h');
  for (const pattern of [/news\r\n\$5\r\nhello/, /invalidate\r\n\*1\r\n\$5\r\nstock/, /expired\r\n\$8\r\ngreeting/]) await listener.sees(pattern);

  // A client may write a long pipeline before it reads.
  const [wire, value] = [await socketTo(server.port), 'v'.repeat(1000)];
  await new Promise((done) => wire.socket.pause().write(`ECHO ${value}\r\n`.repeat(20_000), done));
  wire.socket.resume();
  await until('all replies', () => wire.text.length === 20_000 * `$1000\r\n${value}\r\n`.length);

  const waiting = ioredis(server.url, { connectionName: 'waiting' }).blpop('jobs', 0);
  await until('the reason for the wait', async () => /name=waiting .* wait=\S*command/.test(await send(c, 'CLIENT LIST')));
  ok((await infoOf(c, 'clients')).oldest_client_wait_ms >= 0);
  await is(Promise.all([c.call('RPUSH', 'jobs', 'mail'), waiting]), [1, ['jobs', 'mail']]);
  await until('a hot key', async () => (await c.call('GET', 'visits'), pairs(await send(c, 'HOTKEYS COUNT 100')).keys.some((key) => pairs(key).key === 'visits')));
  await until('the big keys', async () => pairs(await send(c, 'BIGKEYS COUNT 3')).complete === 1);
}

async function memcachedClients() {
  const [{ memcachedPort }] = await portsFor(1, 'memcachedPort');
  const server = await createServer({ memcachedPort, memcachedUdpPort: memcachedPort });
  const [c, talk] = [await plainClient(server.url), (...lines) => memcached(memcachedPort, ...lines)];
  server.clock.freeze();
  await is(talk('set greeting 5 60 5', 'hello', 'get greeting none'), ['STORED', 'VALUE greeting 5 5', 'hello', 'END']);
  await replies(c, 'GET greeting => "hello"\nTTL greeting => 60\nAPPEND greeting !\nSET n 7\nRPUSH list a');
  await is(talk('get greeting n list'), ['VALUE greeting 5 6', 'hello!', 'VALUE n 0 1', '7', 'END']);
  await is(talk('add n 0 0 1', 'x', 'replace none 0 0 1', 'x', 'incr n 5', 'decr n 1', 'append n 0 0 1', '0', 'prepend n 0 0 1', '9', 'touch n 90', 'gat 30 n'), ['NOT_STORED', 'NOT_STORED', '12', '11', 'STORED', 'STORED', 'TOUCHED', 'VALUE n 0 4', '9110', 'END']);
  const id = (await talk('gets n'))[0].split(' ')[4];
  await is(talk(`cas n 0 0 1 ${id}`, '1', `cas n 0 0 1 ${id}`, '2', 'delete n', 'delete n', 'set quiet 0 0 1 noreply', 'q'), ['STORED', 'EXISTS', 'DELETED', 'NOT_FOUND']);
  await is(talk('ms meta 2 T100 F9', '41', 'ma meta v', 'mg meta v f t k', 'md meta', 'mg meta v'), ['HD', 'VA 2', '42', 'VA 2 f9 t100 kmeta', '42', 'HD', 'EN']);
  // Both protocols share their leases.
  match((await talk('mg page v N30'))[0], / W/);
  await replies(c, 'CACHE.LEASE page 1000 => ["loading",null,null]');
  const lines = await talk('version', 'stats');
  ok(/^VERSION 1\./.test(lines[0]) && lines.some((line) => line.startsWith('STAT ringshard_version ')));

  const binary = await socketTo(memcachedPort);
  binary.socket.write(Buffer.concat([Buffer.from([0x80, 0, 0, 5, 0, 0, 0, 0, 0, 0, 0, 5]), Buffer.alloc(12), bytes('quiet')]));
  await binary.sees(/^\x81\0\0\0\x04\0\0\0\0\0\0\x05.{12}\0\0\0\0q$/s);
  const udp = createSocket('udp4');
  let datagram;
  udp.on('message', (message) => (datagram = message.toString('latin1', 8)));
  await until('a datagram', () => (udp.send(bytes('\0\x07\0\0\0\x01\0\0get quiet\r\n'), memcachedPort, '127.0.0.1'), datagram));
  same(datagram, 'VALUE quiet 0 1\r\nq\r\nEND\r\n');

  const monitor = await socketTo(server.port);
  monitor.socket.write('MONITOR\r\n');
  await monitor.sees(/OK/);
  await is(talk('set m 0 600 1', 'v', 'flush_all', 'get m'), ['STORED', 'OK', 'END']);
  await monitor.sees(/"set" "m" "v" "EX" "600"\r\n/);
  await send(c, 'ACL SETUSER reader on >secret ~* +get');
  await send(c, 'CONFIG SET requirepass secret');
  const [loggedIn, refused, found] = await talk('set any 0 0 13', 'reader secret', 'delete k', 'get k');
  same([loggedIn, /^CLIENT_ERROR .*no permissions/i.test(refused), found], ['STORED', true, 'END']);
}

async function keysOverHttp(server) {
  const http = httpOf(server);
  const raw = (method, path, body, headers) => fetch(`${server.httpUrl}/v1/keys/${path}`, { method, body, headers });
  const [status, body] = ['status', 'body'].map((name) => async (...request) => (await http(...request))[name]);
  same([(await raw('PUT', 'greeting?ttl=60', 'hi')).status, (await raw('PUT', 'greeting?ttl=keep', 'hello')).status, (await raw('POST', 'greeting', 'x')).status], [201, 204, 409]);
  const got = await raw('GET', 'greeting');
  same([await got.text(), got.headers.get('content-type'), Number(got.headers.get('ringshard-ttl'))], ['hello', 'application/octet-stream', 60]);
  const [etag, piece] = [got.headers.get('etag'), await raw('GET', 'greeting', undefined, { range: 'bytes=1-3' })];
  same([piece.status, await piece.text(), (await raw('HEAD', 'greeting')).status, (await raw('GET', 'greeting', undefined, { 'if-none-match': etag })).status], [206, 'ell', 200, 304]);
  same([(await raw('PUT', 'greeting', 'x', { 'if-none-match': '*' })).status, (await raw('PUT', 'greeting', 'hello', { 'if-match': etag })).status], [412, 204]);
  await is(body('POST', '/v1/keys/visits:increment'), { value: 1 });
  await is(body('POST', '/v1/keys/share:increment', { by: 2.5 }), { value: 2.5 });
  await is((await raw('POST', 'a%2F..%2Fb:append?db=3', 'abc')).json(), { length: 3 });
  await is(server.client({ database: 3 }).get('a/../b'), 'abc');
  await is(Promise.all([status('POST', '/v1/keys/share:expire', { ttl: '1h' }), status('POST', '/v1/keys/none:expire', { at: Y2100 })]), [204, 404]);
  await is(status('PUT', '/v1/keys/user:1', { name: 'Ada' }), 201);
  await is(status('PATCH', '/v1/keys/user:1', { age: 36 }), 204);
  await is(body('GET', '/v1/keys/user:1', undefined, { accept: 'application/json' }), { name: 'Ada', age: 36 });
  await is(body('POST', '/v1/commands', ['MGET', 'greeting', 'visits']), { result: ['hello', '1'] });
  const { results } = await body('POST', '/v1/commands', [['LPUSH', 'visits', 'x'], ['PING']]);
  same([results[0].error.code, results[1]], ['WRONGTYPE', { result: 'PONG' }]);
  const operations = [{ op: 'set', key: 'b', value: '1', ttl: 60 }, { op: 'get', key: 'b' }, { op: 'delete', key: 'b' }];
  same((await body('POST', '/v1/keys:batch', { operations })).results.slice(1), [{ value: '1' }, { deleted: true }]);
  await is(body('GET', '/v1/keys?match=user:*&type=string&count=1000&cursor=0'), { keys: ['user:1'], cursor: null });
  const missing = await http('GET', '/v1/keys/missing');
  same([missing.headers.get('content-type'), pick(missing.body, 'title status')], ['application/problem+json', { title: 'Not Found', status: 404 }]);
  same([await status('DELETE', '/v1/keys/share'), await status('DELETE', '/v1/keys/share')], [204, 404]);
  for (const path of words('/ /chat /docs /livez /readyz /readyz?noleader /healthz /v1/keys:hottest /v1/keys:biggest')) same([path, await status('GET', path)], [path, 200]);
  await is(body('GET', '/readyz'), { status: 'ok' });
  const { paths } = await body('GET', '/openapi.json');
  for (const [method, path, ...parameters] of names().routes.trim().split('\n').map(words)) {
    ok(paths[path]?.[method], `the route ${method} ${path} is gone`);
    if (parameters.length > 0) hasAll(`lost parameters of ${method} ${path}`, paths[path][method].parameters.map(({ name }) => name), parameters.join(' '));
  }
}

/** Returns a function that waits for a line of the stream. */
function eventsOf(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let text = '';
  return (line) => until(line, async () => text.includes(`data: ${line}\n`) || void (text += (await reader.read()).value));
}

async function channels(server) {
  const [http, c] = [httpOf(server), server.client()];
  await c.call('CONFIG', 'SET', 'requirepass', 'secret');
  const login = { authorization: 'Bearer secret' };
  for (const [authorization, status] of [['Bearer wrong', 401], ['Bearer default:secret', 200], [`Basic ${btoa('default:secret')}`, 200]])
    same((await http('GET', '/v1/keys/greeting', undefined, { authorization })).status, status);
  const { ticket } = (await http('POST', '/v1/tickets', undefined, login)).body;
  const [socket, heard] = [new WebSocket(`${server.httpUrl.replace('http', 'ws')}/v1/socket?ticket=${ticket}`), []];
  socket.onmessage = ({ data }) => heard.push(JSON.parse(data));
  await once(socket, 'open');
  const ask = async (request, type) => (socket.send(JSON.stringify(request)), await until(type, () => heard.some((one) => one.type === type)), heard.find((one) => one.type === type));
  await is(ask({ type: 'subscribe', channels: ['news'], patterns: ['b*'] }, 'subscribed'), { type: 'subscribed', channels: 1, patterns: 1 });
  await is(ask({ type: 'ping', id: 7 }, 'pong'), { type: 'pong', id: 7 });
  const hears = eventsOf(await fetch(`${server.httpUrl}/v1/channels/news`, { headers: { ...login, accept: 'text/event-stream' } }));
  await until('two receivers', async () => (await http('POST', '/v1/channels/news', { message: 'hello' }, login)).body.receivers === 2);
  await hears('hello');
  await is(ask({ type: 'publish', channel: 'news', message: 'again' }, 'published'), { type: 'published', receivers: 2 });
  await hears('again');
  same(heard.find(({ type }) => type === 'message'), { type: 'message', channel: 'news', message: 'hello' });
  await c.call('CONFIG', 'SET', 'requirepass', '', 'http-api', 'read-only');
  same([(await http('GET', '/v1/keys/greeting')).status, (await http('DELETE', '/v1/keys/greeting')).status >= 400], [200, true]);
  await c.call('CONFIG', 'SET', 'http-api', 'read-write');
}

async function connections({ httpUrl }) {
  const request = (start, body = '', ...more) => [`${start} HTTP/1.1`, 'Host: localhost', `Content-Length: ${body.length}`, ...more, '', body].join('\r\n');
  const open = () => socketTo(Number(new URL(httpUrl).port));
  /** Sends the text, closes its side, and returns the status and the body of each response. */
  async function talk(text, wire) {
    (wire ??= await open()).socket.end(text);
    await until('the end of the connection', () => wire.hasEnded);
    return wire.text.split(/(?=HTTP\/1\.1 \d{3} )/).map((one) => `${one.slice(9, 12)} ${one.split('\r\n\r\n')[1]}`.trim());
  }
  const plain = [request('PUT /v1/keys/k?ttl=1h', 'one'), request('GET /v1/keys/k'), request('PUT /v1/keys/k', 'two'), request('GET /v1/keys/k', '', 'Range: bytes=1-'), request('DELETE /v1/keys/k')].join('');
  const answers = ['201', '200 one', '204', '206 wo', '204'];
  const chunked = 'PUT /v1/keys/chunked HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nv\r\n0\r\n\r\n';
  await is(talk(plain), answers);
  await is(talk(plain + chunked + plain), [...answers, '201', ...answers]);
  // Java's client and curl offer HTTP/2.
  const offering = await open();
  offering.socket.write(request('PUT /v1/keys/offered', 'v', 'Connection: Upgrade, HTTP2-Settings', 'Upgrade: h2c', 'HTTP2-Settings: AAMAAABk'));
  await offering.sees(/\r\n\r\n$/);
  await is(talk(request('GET /v1/keys/offered'), offering), ['201', '200 v']);
}

async function http() {
  const server = await createServer({ httpPort: 'any' });
  server.clock.freeze();
  for (const family of [keysOverHttp, channels, connections]) await family(server);
}

async function upstash() {
  const server = await createServer({ upstashPort: 'any', upstashReadonlyToken: 'reader' });
  const [{ Redis }, { Ratelimit }] = [require('@upstash/redis'), require('@upstash/ratelimit')];
  const redis = new Redis({ url: server.upstashUrl, token: server.upstashToken });
  await redis.set('user', { name: 'Zoë' }, { ex: 3600 });
  await is(redis.multi().get('user').incr('n').exec(), [{ name: 'Zoë' }, 1]);
  const limiter = new Ratelimit({ redis, limiter: Ratelimit.tokenBucket(1, '1 d', 1), ephemeralCache: false, timeout: 60e3 });
  for (const success of [true, false]) same((await limiter.limit('ada')).success, success);

  const ask = (path, body, headers, token = server.upstashToken) =>
    fetch(server.upstashUrl + path, { method: body ? 'POST' : 'GET', body: body && JSON.stringify(body), headers: { ...(token && { authorization: `Bearer ${token}` }), ...headers } });
  const json = async (...args) => (await ask(...args)).json();
  await is(json('/set/a/1/EX/3600'), { result: 'OK' });
  await is(json('/set/a?NX', 2), { result: null });
  await is(json('/', ['HSET', 'h', 'f', 1]), { result: 1 });
  const [hash, failed] = await json('/pipeline', [['HGETALL', 'h'], ['INCR', 'h']]);
  same([hash, words(failed.error)[0]], [{ result: ['f', '1'] }, 'WRONGTYPE']);
  ok((await json('/multi-exec', [['DEL', 'a'], ['GET']])).error);
  ok((await json('/del/a', undefined, {}, 'reader')).error);
  await is(json('/get/a?_token=reader', undefined, { 'upstash-encoding': 'base64' }, ''), { result: 'MQ==' });
  await is((await ask('/get/a', undefined, { 'upstash-response-format': 'resp2' })).text(), '$1\r\n1\r\n');
  same([(await ask('/incr/h')).status, (await ask('/get/a', undefined, {}, 'wrong')).status, (await ask('/get/a', undefined, {}, '')).status], [400, 401, 401]);
  await send(server.client(), 'ACL SETUSER ada on >secret ~a +get');
  const { result: token } = await json('/', words('ACL RESTTOKEN ada secret'));
  await is(json('/get/a', undefined, {}, token), { result: '1' });
  ok((await json('/get/n', undefined, {}, token)).error);
  const hears = eventsOf(await ask('/subscribe/news', undefined, { accept: 'text/event-stream' }));
  await hears('subscribe,news,1');
  await redis.publish('news', 'hello');
  await hears('message,news,hello');
}

/** A self-signed certificate for 127.0.0.1, which serves the server, its clients, and as their CA. */
function certificate() {
  function der(tag, ...parts) {
    const body = Buffer.concat(parts);
    return Buffer.concat([Buffer.from([tag, ...(body.length < 128 ? [] : body.length < 256 ? [0x81] : [0x82, body.length >> 8]), body.length & 255]), body]);
  }
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const hex = (text) => Buffer.from(text, 'hex');
  const [algorithm, name] = [hex('300a06082a8648ce3d040302'), der(0x30, der(0x31, der(0x30, hex('0603550403'), der(0x0c, bytes('test')))))];
  const [times, address] = [der(0x30, der(0x17, bytes('200101000000Z')), der(0x18, bytes('21000101000000Z'))), der(0xa3, der(0x30, hex('300f0603551d110408300687047f000001')))];
  const body = der(0x30, hex('a003020102020101'), algorithm, name, times, name, publicKey.export({ type: 'spki', format: 'der' }), address);
  const cert = new X509Certificate(der(0x30, body, algorithm, der(0x03, hex('00'), sign('sha256', body, privateKey)))).toString();
  return { cert, ca: cert, key: privateKey.export({ type: 'pkcs8', format: 'pem' }) };
}

async function tls() {
  const identity = certificate();
  for (const [name, text] of Object.entries(identity)) write(`${name}.pem`, text);
  const [tlsCertFile, tlsKeyFile, tlsCaCertFile] = words('cert key ca').map((name) => join(folder, `${name}.pem`));
  const server = await createServer({ tlsPort: 'any', httpTlsPort: 'any', tlsCertFile, tlsKeyFile, tlsCaCertFile });
  await replies(await plainClient(server.tlsUrl, { socket: { tls: true, ...identity } }), 'SET k v => "OK"');
  await rejects(plainClient(server.tlsUrl, { socket: { tls: true, ca: identity.ca } }).then((c) => c.call('PING')));
  await server.reloadTls();
  const [response] = await once(https.get(`${server.httpsUrl}/metrics`, identity), 'response');
  ok(metric((await response.toArray()).join(''), 'tls_certificate_expiry_seconds') > 0);
  match(await cli(0, 'export', server.tlsUrl, 'secure.rdb', '--cacert', 'ca.pem', '--cert', 'cert.pem', '--key', 'key.pem'), /exported 1 key/);
}

// Search

const BOOKS = 'books ON HASH PREFIX 2 book: novel: STOPWORDS 2 the of SCHEMA title TEXT WEIGHT 2 blurb TEXT NOSTEM genre TAG SEPARATOR ; INDEXMISSING INDEXEMPTY code AS isbn TAG CASESENSITIVE year NUMERIC SORTABLE shop GEO';

async function queries(c) {
  // One document is older than its index, and one cannot be indexed.
  await replies(c, `
    HSET book:1 title «Running dogs» blurb «a tale of the night» genre «crime;Science Fiction» code Ab year 1978 shop 13.4,52.5
    FT.CREATE ${BOOKS} => "OK"
    FT.CREATE books SCHEMA a TAG => -Index already exists
    HSET book:2 title «The dog runs and runs» blurb running genre horror code ab year 1980 shop 2.35,48.85
    HSET novel:3 title Cats blurb dogs year 1950
    HSET book:4 title Nothing genre «» year 2001
    HSET book:bad title dogs year soon
    HSET other:1 title dogs
    SET book:string dogs`);
  const table = String.raw`
    * => book:1 book:2 book:4 novel:3
    run => book:2 book:1
    running => book:1 book:2 | VERBATIM
    dogs => book:1 book:2 | INFIELDS 1 title
    @blurb:dog =>
    @title|blurb:(dogs) => book:1 book:2 novel:3
    "running dogs" => book:1
    dogs -cats => book:1 book:2
    cats | nothing => book:4 novel:3
    noth* => book:4
    *ats => novel:3
    *othi* => book:4
    %cuts% => novel:3
    @year:[1900 2000] ~cats => novel:3 book:1 book:2
    (cats=>{$weight: 5}) | run => novel:3 book:2 book:1
    the =>
    @genre:{science fiction | hor*} => book:1 book:2
    @isbn:{Ab} => book:1
    @genre:{""} => book:4
    ismissing(@genre) => novel:3
    @year:[1970 (1980] => book:1
    @year:[-inf 1950] => novel:3
    @year>=1980 => book:2 book:4
    @year:[$y] @genre:{$g} => book:2 | PARAMS 4 y 1980 g horror
    @shop:[13.4 52.5 10 km] => book:1
    * => book:2 | FILTER year 1979 2000
    * => book:2 | GEOFILTER shop 2.35 48.85 1 mi
    * => book:4 book:2 book:1 novel:3 | SORTBY year DESC TIMEOUT 60000
    @year:[1978] @isbn:{Ab} | @genre:{horror} => book:1 book:2`;
  for (const line of table.trim().split('\n')) {
    const [, query, found, options] = /^\s*(.*) =>([^|]*)\|?(.*)$/.exec(line);
    const keys = found.match(/\S+/g) ?? [];
    const [count, ...names] = await c.call('FT.SEARCH', 'books', query, 'NOCONTENT', ...(options.match(/\S+/g) ?? []), 'DIALECT', 2);
    const order = (list) => (options.includes('SORTBY') ? list : list.toSorted());
    same({ [line]: [count, order(names)] }, { [line]: [keys.length, order(keys)] });
  }
  await replies(c, `
    FT.SEARCH books «@year:[1978 1978] @isbn:{Ab} | @genre:{horror}» RETURN 0 => [1,"book:1"]
    FT.SEARCH books * SORTBY year LIMIT 1 1 RETURN 4 title year AS y => [4,"book:1",["title","Running dogs","y","1978"]]
    FT.SEARCH books * LIMIT 0 0 => [4]
    FT.SEARCH books «@none:{x}» => [0]
    FT.SEARCH books «@none:{x}» DIALECT 2 => -
    FT.SEARCH books «@year:[1 x]» => -Syntax error
    FT.SEARCH none * => -none: no such index
    MULTI
    DEL book:4
    FT.SEARCH books nothing
    EXEC => [1,[0]]
    EVAL «return redis.call('FT.SEARCH', 'books', 'cats', 'NOCONTENT')» 0 => [1,"novel:3"]`);
  same(pairs((await send(c, 'FT.SEARCH books cats'))[2]), { title: 'Cats', blurb: 'dogs', year: '1950' });
  const info = pairs(await send(c, 'FT.INFO books'));
  same([info.index_name, ...words('num_docs hash_indexing_failures indexing percent_indexed').map((name) => Number(info[name]))], ['books', 3, 1, 0, 1]);
  ok(info.index_definition && info.attributes.length === 6 && info['Index Errors'].includes('book:bad'));
}

async function vectors(c) {
  const points = { a: [1, 0], b: [0, 2], c: [-3, 0] };
  for (const [name, v] of Object.entries(points)) await c.call('JSON.SET', `doc:${name}`, '$', JSON.stringify({ v, tags: ['all', name], on: name !== 'a' }));
  for (const [name, v] of Object.entries(points)) await c.call('HSET', `point:${name}`, 'v', floats(...v));
  const field = (kind, metric) => `$.v AS ${metric} VECTOR ${kind} 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC ${metric}`;
  await replies(c, `
    FT.CREATE docs ON JSON PREFIX 1 doc: SCHEMA $.tags[*] AS tag TAG $.on AS on TAG ${field('FLAT', 'COSINE')} ${field('FLAT', 'L2')} ${field('HNSW', 'IP')} => "OK"
    FT.CREATE points PREFIX 1 point: NOOFFSETS SCHEMA v VECTOR HNSW 12 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2 M 16 EF_CONSTRUCTION 200 EF_RUNTIME 20 => "OK"
    FT.SEARCH docs @tag:{b} => [1,"doc:b",["$","{\\"v\\":[0,2],\\"tags\\":[\\"all\\",\\"b\\"],\\"on\\":true}"]]
    FT.SEARCH docs @on:{false} RETURN 3 $.tags[1] AS name => [1,"doc:a",["name","a"]]`);
  const near = async (index, query, name = 'd') => {
    const [, ...found] = await c.call('FT.SEARCH', index, query, 'PARAMS', 2, 'q', floats(1, 0), 'RETURN', 1, name, 'DIALECT', 2);
    return Object.entries(pairs(found)).map(([key, [, distance]]) => `${key} ${Math.round(distance * 1000) / 1000}`).join();
  };
  await is(near('docs', '*=>[KNN 3 @COSINE $q AS d]'), 'doc:a 0,doc:b 1,doc:c 2');
  await is(near('docs', '*=>[KNN 3 @IP $q EF_RUNTIME 50 AS d]'), 'doc:a 0,doc:b 1,doc:c 4');
  await is(near('docs', '@on:{true}=>[KNN 1 @L2 $q]=>{$YIELD_DISTANCE_AS: d}'), 'doc:b 5');
  await is(near('docs', '@L2:[VECTOR_RANGE 6 $q]=>{$YIELD_DISTANCE_AS: d}'), 'doc:a 0,doc:b 5');
  await is(near('points', '*=>[KNN 2 @v $q]', '__v_score'), 'point:a 0,point:b 5');
}

async function search() {
  const [server, other] = await Promise.all([createServer({ shards: 2 }), createServer()]);
  const c = await plainClient(server.url);
  await queries(c);
  await vectors(c);
  const reply = await send(server.client(), 'FT.SEARCH books cats RETURN 1 year');
  same([reply.get('total_results'), reply.get('results')[0].get('id'), reply.get('results')[0].get('extra_attributes')], [1, 'novel:3', new Map([['year', '1950']])]);
  same((await send(c, 'FT._LIST')).sort(), ['books', 'docs', 'points']);
  match(await send(c, 'INFO everything'), /^mem_search_indexes:\d+/m);
  match(JSON.stringify(await send(c, 'MODULE LIST')), /search/);

  // What FT._DEFINITIONS returns makes the same index again. So does a snapshot.
  const copy = await plainClient(other.url);
  for (const definition of await send(c, 'FT._DEFINITIONS')) await copy.call('FT.CREATE', ...definition);
  await replies(copy, 'HSET novel:9 code Ab\nFT.SEARCH books @isbn:{Ab} NOCONTENT => [1,"novel:9"]\nFLUSHALL\nFT._LIST => []');
  await other.restore(await server.snapshot());
  await replies(copy, 'FT.SEARCH books @isbn:{Ab} NOCONTENT => [1,"book:1"]');
  await other.reset();
  await replies(copy, 'FT._LIST => []');

  await replies(c, `
    ACL SETUSER reader on >secret ~book:* ~novel:* +@all
    FT.DROPINDEX none => -Unknown index name
    FT.DROPINDEX points => "OK"
    EXISTS point:a => 1
    SELECT 1
    FT.CREATE elsewhere SCHEMA a TAG => -Cannot create index on db != 0
    SELECT 0
    AUTH reader secret
    FT._LIST => ["books"]
    FT.SEARCH books cats NOCONTENT => [1,"novel:3"]
    FT.SEARCH docs * => -
    FT.DROPINDEX books DD => "OK"
    EXISTS book:1 book:bad novel:3 => 0
    EXISTS book:string => 1`);
}

/** Each search of text names its scorer, or has it from the option. So the default is free to change. */
async function ranking() {
  const server = await createServer({ shards: 2, searchDefaultScorer: 'BM25STD' });
  const c = await plainClient(server.url);
  await replies(c, String.raw`
    FT.CREATE whole PREFIX 1 t: SCHEMA text TEXT tag TAG
    FT.CREATE half PREFIX 1 t: SCORE 0.5 SCHEMA text TEXT
    HSET t:1 text «tea cup pot tray spoon» tag a-b
    HSET t:2 text «tea cup»
    HSET t:3 text «milk cup»
    FT.SEARCH whole tea|milk NOCONTENT => [3,"t:3","t:2","t:1"]
    FT.SEARCH whole tea|milk NOCONTENT SCORER BM25STD TIMEOUT 0 => [3,"t:3","t:2","t:1"]
    FT.SEARCH whole @tag:{$t} NOCONTENT PARAMS 2 t a\-b DIALECT 2 => [1,"t:1"]
    CONFIG SET search-default-scorer BM25STD => "OK"
    FT.CREATE docs ON JSON PREFIX 1 d: SCHEMA $kind AS kind TAG $.chunks[*].v AS v VECTOR HNSW 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2
    JSON.SET d:1 $ {"kind":"a","chunks":[{"v":[2,2]}]}
    JSON.SET d:2 $ {"kind":"b","chunks":[{"v":[9,9]},{"v":[1,0]}]}
    FT.SEARCH docs @kind:{b} NOCONTENT => [1,"d:2"]`);
  await is(send(c, 'FT.SEARCH docs «*=>[KNN 1 @v $q]» NOCONTENT DIALECT 2 PARAMS 2 q', floats(1, 0)), [1, 'd:2']);
  ok((await send(c, 'FT.INFO docs')).flat(9).includes('estimated_recall'));
  const scores = async (index, scorer) => Object.values(pairs((await send(c, `FT.SEARCH ${index} tea NOCONTENT WITHSCORES SCORER ${scorer}`)).slice(1))).map(Number);
  const [whole, half, equal] = [await scores('whole', 'BM25STD'), await scores('half', 'BM25STD'), await scores('whole', 'DOCSCORE')];
  ok(whole[0] > whole[1] && Math.abs(half[0] / whole[0] - 0.5) < 1e-3 && equal[0] === equal[1]);
  ok((await send(server.client(), 'FT.SEARCH whole tea WITHSCORES')).get('results')[0].get('score') > 0);
}

// The cache library

async function cacheCommands() {
  const server = await createServer({ httpPort: 'any' });
  const c = await plainClient(server.url);
  server.clock.freeze();
  await replies(c, `
    CACHE.SET page {"a":1} PX 5000 STALE 60000 MCFLAGS 7 TAGS one => "OK"
    CACHE.ENTRY page => ["{\\"a\\":1}",7,60000,0,["one"]]
    CACHE.GET page STRICT one => ["fresh","{\\"a\\":1}",null,5000]
    CACHE.GET page STRICT one two => ["miss",null,null,0]
    CACHE.SET endless v
    CACHE.GET endless STRICT => ["fresh","v",null,-1]
    CACHE.BLEASE endless STRICT 1000 0 => ["fresh","v",null,-1]
    CACHE.SET marked v OUTDATED TAGS one
    CACHE.GET marked STRICT one => ["stale","v",null,0]
    CACHE.ENTRY marked => ["v",0,0,1,["one"]]`);
  ok((await fetch(`${server.httpUrl}/v1/keys/page`, { method: 'PATCH', headers: { 'content-type': 'application/merge-patch+json' }, body: '{"b":2}' })).ok);
  await replies(c, 'CACHE.ENTRY page => ["{\\"a\\":1,\\"b\\":2}",7,60000,0,["one"]]');

  const lease = async (line, state = 'miss') => {
    const [found, , token] = await send(c, line);
    same([line, found, typeof token], [line, state, 'string']);
    return token;
  };
  await replies(c, `CACHE.SET page new LEASE ${await lease(`CACHE.LEASE page STRICT ${HOUR} two`)} => "OK"`);
  same((await send(c, 'CACHE.TAGS page')).sort(), ['one', 'two']);
  await lease('CACHE.LEASE marked STRICT 9000 one', 'stale');
  await replies(c, 'PTTL marked => 9000');
  // A key that is only leased is missing. The last command of each list ends the lease.
  for (const lines of ['TTL k => -2\nEXISTS k => 1\nTYPE k => "string"\nSET k v NX => "OK"\nTTL k => -1\nCACHE.TAGS k => []', 'LPUSH k a => 1', 'GETDEL k => null', 'SET k v XX => null', 'CACHE.SET k v PXAT 1', 'DEL k => 1']) {
    const token = await lease(`CACHE.BLEASE k STRICT ${HOUR} 0 one`);
    same((await fetch(`${server.httpUrl}/v1/keys/k`)).status, 404);
    await replies(c, `${lines}\nCACHE.SET k late LEASE ${token} => null\nDEL k`);
  }

  const tracking = await socketTo(server.port);
  tracking.socket.write('HELLO 3\r\nCLIENT TRACKING ON\r\nCACHE.GET page STRICT one\r\n');
  await tracking.sees(/fresh/);
  await send(c, 'CACHE.STALE two');
  await tracking.sees(/invalidate\r\n\*1\r\n\$4\r\npage/);
}

async function localCache(createCache, server, client, key) {
  const cache = createCache(client, { ...PATIENT, local: key === 'ioredis' || { maxBytes: 1e6, maxAge: '10m' } });
  let loads = 0;
  const get = () => cache.cached(key, { ttl: '1h', tags: [key] }, async () => ({ n: ++loads }));
  const becomesLocal = () => until('a local hit', async (before = cache.stats().localHits) => (await get(), cache.stats().localHits > before));
  await becomesLocal();
  (await get()).n = 'changed by its caller';
  await is(get(), { n: 1 });
  ok(cache.stats().localKeys === 1 && cache.stats().localBytes > 0);
  match(String(await send(server.client(), 'CLIENT LIST')), /name=ringshard-local-cache /);
  await cache.invalidate(key);
  await is(get(), { n: 2 });
  await becomesLocal();
  await server.client().invalidate(key);
  await until("another's invalidation", async () => (await get()).n === 3);
}

async function library() {
  const { createCache } = await load('ringshard/cache');
  const server = await createServer();
  const c = server.client();
  await caches(createCache(ioredis(server.url), PATIENT), 'plain');
  await caches(require('ringshard/cache').createCache(() => redis().createClient({ url: server.url }).connect(), PATIENT), 'function');
  await localCache(createCache, server, ioredis(server.url), 'ioredis');
  await localCache(createCache, server, redis().createClient({ url: server.url }).on('error', () => {}).connect(), 'node-redis');

  const errors = [];
  const cache = createCache(ioredis(server.url, { keyPrefix: 'app:' }), PATIENT);
  await is(cache.cached('k', { tags: ['a'] }, () => 1), 1);
  await is(cache.cached('k', { tags: ['a'] }, () => 2), 1);
  await is(cache.cached('k', { tags: ['a', 'new'] }, () => 3), 3);
  await rejects(cache.cached('failing', {}, () => Promise.reject(new Error('mine'))), /mine/);
  same(pick(cache.stats(), 'hits localHits staleHits misses loads loadErrors errors isAvailable localKeys'), { hits: 1, localHits: 0, staleHits: 0, misses: 3, loads: 3, loadErrors: 1, errors: 0, isAvailable: true, localKeys: 0 });
  same((await send(c, 'CACHE.TAGS app:k').then(Array.from)).sort(), ['app:a', 'app:new']);
  await c.set('app:text', 'no JSON');
  same([await cache.cached('text', { onError: (error) => errors.push(error) }, () => 4), errors.length], [4, 1]);
  await send(c, `CACHE.LEASE app:held ${HOUR}`);
  await rejects(cache.cached('held', { signal: AbortSignal.timeout(100) }, () => 6));
}

/** Calls load for themselves meanwhile, and a failed invalidation is made up for. */
async function outage() {
  const { createCache, KeyvStore } = await load('ringshard/cache');
  const server = await createServer();
  const [c, errors] = [server.client(), []];
  const hasty = createCache(ioredis(server.url), { timeout: '1s', invalidationTimeout: '1s', onError: (error) => errors.push(error) });
  const { Keyv } = await load('keyv');
  const keyv = new Keyv({ store: new KeyvStore(ioredis(server.url), { timeout: 1000, invalidationTimeout: 1000, onError() {} }) }).on('error', () => {});
  const value = (loaded) => hasty.cached('price', { tags: ['prices'], lease: '1s' }, () => loaded);
  await until('a stored value', async () => (await value('old'), c.get('price')));
  await until('a stored entry', () => keyv.set('entry', 1));
  errors.length = 0;
  await server.faults.down();
  await is(Promise.all([value('meanwhile'), keyv.get('entry'), keyv.set('other', 1)]), ['meanwhile', undefined, false]);
  await rejects(hasty.invalidate('prices'));
  ok(!hasty.stats().isAvailable && errors.length > 0 && hasty.stats().errors > 0);
  await server.faults.up();
  await until('the end of the outage', async () => (same(await value('new'), 'new'), (await hasty.get('price')) === 'new'));
  await until('the entry', async () => (await keyv.get('entry')) === 1);
}

async function cacheObject() {
  const { createCache, createSemanticCache, typedSerializer, withOptions } = await load('ringshard/cache');
  const server = await createServer();
  server.clock.freeze();
  const [c, errors] = [await plainClient(server.url), []];
  const options = { ...PATIENT, invalidationTimeout: '30s', onError: (error) => errors.push(error) };
  const json = createCache(redis().createClient({ url: server.url }).connect(), options);
  // These are all the commands that the manual asks for. The rest is the client's greeting.
  await send(c, 'ACL SETUSER app on >secret ~* +@connection +info +exists +pexpiretime +unlink +eval +pttl', ...(await send(c, 'COMMAND LIST FILTERBY PATTERN cache.*')).map((name) => `+${name}`));
  const typed = createCache(ioredis(server.url, { username: 'app', password: 'secret' }), { ...options, serializer: typedSerializer });

  for (const cache of [json, typed]) {
    await is(cache.get('k'), undefined);
    await is(cache.set('k', { n: 1 }, { ttl: '1h', stale: '1h', tags: ['t'] }), true);
    await is(Promise.all([cache.get('k', { tags: ['t'] }), cache.get('k', { tags: ['other'] }), cache.cached('k', {}, () => 2)]), [{ n: 1 }, undefined, { n: 1 }]);
    same(pick(cache.stats(), 'hits misses loads'), { hits: 2, misses: 2, loads: 0 });
    server.clock.advance('90m');
    await is(cache.get('k'), undefined);
    same([await cache.delete('k'), await cache.delete('k')], [true, false]);
    await cache.cached(7, {}, async () => (await cache.set(7, 'newer'), 'older'));
    await is(cache.get('7'), 'newer');
    await cache.delete(7);
    await cache.cached(7, {}, async () => (await cache.delete(7), 'older'));
    await is(cache.get(7), undefined);
  }

  await is(json.cached('token', { ttl: '1m', tags: ['a'] }, () => withOptions('v', { ttl: HOUR, stale: 5000, tags: ['b'] })), 'v');
  same([(await send(c, 'CACHE.GET token STRICT a b'))[3], (await send(c, 'CACHE.ENTRY token'))[2]], [HOUR, 5000]);
  await json.invalidate('b');
  await is(json.cached('token', {}, () => withOptions('expired', { ttl: 0 })), 'expired');
  await is(json.get('token'), undefined);

  const rich = { date: new Date(1e12), map: new Map([[1, new Set([2n])]]), bytes: Buffer.from([0, 255]), floats: Float32Array.of(1.5), pattern: /a/gi, nan: Number.NaN, none: undefined };
  rich.self = rich;
  await typed.set('rich', [rich, new URL('https://example.com/a')]);
  const [copy, url] = await typed.get('rich');
  same([copy, copy.self === copy, url.pathname], [rich, true, '/a']);
  const own = createCache(ioredis(server.url), { ...options, serializer: { stringify: (list) => list.join('+'), parse: (text) => text.split('+') } });
  await is(own.cached('own', {}, () => [1, 2]), ['1', '2']);
  const answers = createSemanticCache(ioredis(server.url), { ...options, name: 'typed', dimensions: 2, distance: 0.1, serializer: typedSerializer });
  await answers.cached([1, 0], { scope: '' }, () => rich.date);
  same([(await answers.find([1, 0], { scope: '' })).value, errors], [rich.date, []]);

  // An application moves from JSON to typedSerializer while it runs.
  await json.set('moved', 'text');
  await is(typed.cached('moved', {}, () => 'text'), 'text');
  await is(typed.get('moved'), 'text');
}

async function events() {
  const { createCache } = await load('ringshard/cache');
  const server = await createServer();
  const [ended, errors, outages] = [[], [], []];
  tracingChannel('ringshard:cache').subscribe({ asyncEnd: (event) => ended.push(event) });
  subscribe('ringshard:cache:error', ({ error }) => errors.push(error));
  subscribe('ringshard:cache:outage', (message) => outages.push(message));
  const saw = (wanted) => ended.some((event) => Object.entries(wanted).every(([name, value]) => String(event[name]) === value));
  const cache = createCache(ioredis(server.url), { ...PATIENT, invalidationTimeout: '30s' });
  const read = () => cache.cached('k', { tags: ['t'], lease: '1h' }, () => 1);
  await read().then(read);
  await cache.invalidate('t', { stale: true }).then(read);
  await until('the refresh', () => saw({ operation: 'refresh', key: 'k' }));
  await cache.set('s', 1);
  await cache.get('s');
  await cache.delete('s');
  await rejects(cache.cached('failing', {}, () => Promise.reject(new Error('mine'))));
  for (const outcome of words('miss hit stale')) ok(saw({ operation: 'cached', key: 'k', tags: 't', outcome }), outcome);
  for (const operation of words('set get delete')) ok(saw({ operation, key: 's' }), operation);
  ok(saw({ operation: 'invalidate', tags: 't' }) && saw({ operation: 'load', error: 'Error: mine' }));
  const local = createCache(ioredis(server.url), { ...PATIENT, local: true });
  await until('a local hit', async () => (await local.get('k'), saw({ operation: 'get', outcome: 'local' })));
  await cache.set('k', 2);
  ok((await local.get('k')) !== 1);

  const other = await createServer();
  const hasty = createCache(ioredis(other.url), { timeout: '1s', onError() {} });
  await other.faults.down();
  await until('the outage', async () => (same(await hasty.get('k'), undefined), outages.length > 0));
  ok(outages[0].isAvailable === false && outages[0].error && errors.length > 0);
  await other.faults.up();
  await until('its end', async () => (await hasty.get('k'), outages.at(-1).isAvailable));
}

/** While `set` replaces a value, other readers get the old one or the new one. */
async function replacing() {
  const { createCache, KeyvStore } = await load('ringshard/cache');
  const server = await createServer();
  const [c, options] = [await plainClient(server.url), { ...PATIENT, invalidationTimeout: '30s', onError() {} }];
  const other = createCache(ioredis(server.url), options);
  const seen = [];
  const watched = createCache({ call: (...args) => c.call(...args).finally(async () => seen.push(await other.get('k', { tags: ['t'] }))) }, options);
  await is(other.set('k', 'old', { ttl: '1h', tags: ['t'] }), true);
  await is(watched.set('k', 'new', { ttl: '1h', tags: ['t'] }), true);
  same([seen.filter((value) => value !== 'old' && value !== 'new'), seen.at(-1)], [[], 'new']);
  await is(Promise.all(range(300, (i) => other.set(`burst:${i}`, i))), Array(300).fill(true));
  server.faults.failNext('OOM command not allowed', { command: 'cache.set' });
  await rejects(other.set('k', 'refused'));
  await is(other.get('k'), 'new');

  await send(c, 'ACL SETUSER app on >secret ~* +@connection +info +cache.get +exists +unlink +cache.set +cache.invalidate');
  const restricted = await plainClient(server.url, { username: 'app', password: 'secret' });
  for (const [i, store] of [new KeyvStore(c, options), new KeyvStore(c, { ...options, lease: false }), new KeyvStore(restricted, { ...options, lease: false })].entries())
    same([await store.set('k', `v${i}`, HOUR), await store.get('k')], [true, `v${i}`]);
  // A write that runs late never replaces a newer value.
  const [store, reached, released] = [new KeyvStore(c, options), Promise.withResolvers(), Promise.withResolvers()];
  const late = new KeyvStore({ call: async (...args) => (args.includes('late') && (reached.resolve(), await released.promise), c.call(...args)) }, options).set('k', 'late');
  await reached.promise;
  await store.set('k', 'newer');
  released.resolve();
  await late;
  await is(store.get('k'), 'newer');
}

async function keyv() {
  const { KeyvStore } = await load('ringshard/cache');
  const [{ Keyv }, { createCache }] = [await load('keyv'), await load('cache-manager')];
  const server = await createServer();
  const io = ioredis(server.url);
  const storeOf = () => new KeyvStore(io, { ...PATIENT, tags: (key) => [key.split(':')[0]] });
  const store = storeOf();
  const [cache, two] = [createCache({ stores: [new Keyv({ store })] }), new Keyv({ store: storeOf(), namespace: 'two' })];
  await Promise.all([cache.set('users:1', 'Ada'), cache.set('posts:1', { a: 1 }), cache.set('short', 1, HOUR), two.set('posts:1', 'other')]);
  await is(cache.get('users:1'), 'Ada');
  await store.invalidate('users');
  server.clock.advance('2h');
  await is(cache.mget(['users:1', 'posts:1', 'short']), [undefined, { a: 1 }, undefined]);
  await cache.clear();
  await is(Promise.all([cache.get('posts:1'), Array.fromAsync(two.iterator())]), [undefined, [['posts:1', 'other']]]);
  same([await two.has('posts:1'), await two.delete('posts:1'), await two.get('posts:1')], [true, true, undefined]);
  await two.disconnect();
  await is(io.ping(), 'PONG');
}

async function semantic() {
  const { createSemanticCache } = await load('ringshard/cache');
  const server = await createServer();
  const c = server.client();
  const shape = { ...PATIENT, name: 'support', dimensions: 3, distance: 0.05 };
  const answers = createSemanticCache(ioredis(server.url), shape);
  const shared = require('ringshard/cache').createSemanticCache(redis().createClient({ url: server.url }).connect(), { ...shape, metric: 'cosine', invalidationTimeout: '30s' });
  let calls = 0;
  const ask = (embedding, scope, options) => answers.cached(embedding, { scope, ...options }, async () => ({ answer: ++calls }));
  await is(Promise.all([1, 2].map(() => ask([1, 0, 0], 'acme', { ttl: '1h', tags: ['doc'], lease: '5m' }))), [{ answer: 1 }, { answer: 1 }]);
  await is(ask(Float32Array.of(1, 0.1, 0), 'acme'), { answer: 1 });
  await is(ask(Float64Array.of(0, 1, 0), 'acme'), { answer: 2 });
  await is(ask([1, 0, 0], 'globex', { ttl: HOUR }), { answer: 3 });
  same(pick(answers.stats(), 'hits misses loads isAvailable'), { hits: 2, misses: 3, loads: 3, isAvailable: true });
  await is(shared.find([0, 0, 1], { scope: 'acme' }), undefined);
  const { value, distance } = await shared.find([0, 3, 4], { scope: 'acme', distance: 0.5 });
  same([value, distance.toFixed(3)], [{ answer: 2 }, '0.400']);
  same([[...(await send(c, 'FT._LIST'))], (await c.keys('semantic:support:answer:*')).length, (await c.keys('semantic:support:embedding:*')).length], [['semantic:support'], 3, 3]);
  for (const wrong of [[1, 0], [0, 0, 0], [Number.NaN, 1, 1]]) await rejects(ask(wrong, 'acme'));
  await rejects(createSemanticCache(c, { ...shape, dimensions: 2, onError() {} }).find([1, 0], { scope: 'acme' }));

  const found = (embedding, scope) => shared.find(embedding, { scope }).then((match) => match?.value.answer);
  await answers.invalidate(['doc']);
  await is(Promise.all([found([1, 0, 0], 'acme'), found([1, 0, 0], 'globex')]), [undefined, 3]);
  await is(answers.forget([0, 1, 0], { scope: 'acme' }), 1);
  await is(ask([0, 1, 0], 'acme'), { answer: 4 });
  await answers.clear('acme');
  await is(Promise.all([found([0, 1, 0], 'acme'), found([1, 0, 0], 'globex')]), [undefined, 3]);
  server.clock.advance('2h');
  await is(found([1, 0, 0], 'globex'), undefined);
  await c.flushAll();
  await is(ask([1, 0, 0], 'acme').then(() => found([1, 0, 0], 'acme')), 5);
  for (const [metric, expected] of Object.entries({ l2: 2, ip: 1 })) {
    const cache = createSemanticCache(ioredis(server.url), { ...shape, name: metric, metric, distance: 3 });
    await cache.cached([1, 0, 0], { scope: '' }, () => metric);
    await is(cache.find([0, 1, 0], { scope: '' }), { value: metric, distance: expected });
  }
}

/** Next.js is no dependency. Two processes use the wrapped configuration as Next.js 16 does. */
async function next() {
  const server = await createServer();
  const { withRingshard } = require('ringshard/next');
  const mine = withRingshard({ basePath: '/shop', cacheHandler: '/mine.js', cacheHandlers: { remote: '/remote.js' } });
  same([mine.basePath, mine.cacheHandler, mine.cacheHandlers.remote], ['/shop', '/mine.js', '/remote.js']);
  write('next.mjs', `import assert from 'node:assert/strict';
    import { pathToFileURL } from 'node:url';
    import { withRingshard } from 'ringshard/next';
    const options = JSON.parse(process.argv[3]);
    const config = await withRingshard(async (phase) => ({ env: { phase } }), options)('phase-production-server', { defaultConfig: {} });
    assert.equal(config.env.phase, 'phase-production-server');
    const loaded = async (file) => (await import(pathToFileURL(file).href)).default;
    const pages = new (await loaded(config.cacheHandler))({});
    const [uses, remote] = [await loaded(config.cacheHandlers.default), await loaded(config.cacheHandlers.remote)];
    const data = { kind: 'FETCH', revalidate: 600, data: { body: 'fetched', headers: {}, status: 200, url: '' } };
    const page = { kind: 'APP_PAGE', html: 'rendered', rscData: Buffer.from([0, 255]), headers: { 'x-next-cache-tags': 'one' } };
    const entry = (text) => Promise.resolve({ value: new Blob([text]).stream(), tags: ['two'], stale: 60, timestamp: performance.timeOrigin + performance.now(), expire: 3600, revalidate: 600 });
    const text = async (found) => found && new Response(found.value).text();
    const read = async () => [(await pages.get('data', { kind: 'FETCH', tags: ['one'] }))?.value.data.body, (await pages.get('/a', { kind: 'APP_PAGE' }))?.value.html, await text(await uses.get('f', [])), await text(await remote.get('g', []))];
    if (process.argv[2] === 'store') {
      await read();
      await pages.set('data', data, { tags: ['one'] });
      await pages.set('/a', page, { cacheControl: { revalidate: 600, expire: 3600 } });
      await Promise.all([uses.set('f', entry('used')), remote.set('g', entry('remote'))]);
    }
    if (process.argv[2] === 'revalidate') await Promise.all([pages.revalidateTag('one'), uses.updateTags(['two'])]);
    console.log(process.argv[2] === 'read' ? String(await read()) : '');
    process.exit(0);`);
  const options = JSON.stringify({ urlVariable: 'CACHE_URL', prefix: 'shop:', maxAge: '1h', timeout: '30s', lease: 100 });
  const app = (step) => node(0, { CACHE_URL: server.url, NODE_ENV: 'production' }, 'next.mjs', step, options);
  await app('store');
  await is(app('read'), 'fetched,rendered,used,remote\n');
  const c = server.client();
  same([await c.type('shop:journal'), (await c.keys('*')).filter((key) => !key.startsWith('shop:'))], ['stream', []]);
  await app('revalidate');
  await is(app('read'), ',,,\n');
  await node(0, { REDIS_URL: server.url, NODE_ENV: 'production' }, 'next.mjs', 'store', '{"timeout":30000}');
  await is(c.type('next:journal'), 'stream');
}

async function nextWithOwnClient() {
  const { nextCacheHandler, nextUseCacheHandler } = await load('ringshard/cache');
  const io = ioredis((await createServer()).url);
  const options = { ...PATIENT, prefix: 'shop:', maxAge: '1h', onError: assert.ifError };
  const [pages, uses] = [new (nextCacheHandler(() => io, options))({}), nextUseCacheHandler(() => io, options)];
  const page = { kind: 'APP_PAGE', html: '<p>', rscData: Buffer.from([0, 255]), headers: { 'x-next-cache-tags': 'page' } };
  const found = async () => [(await pages.get('/a', { kind: 'APP_PAGE' }))?.value, await uses.get('f', []).then((entry) => entry && new Response(entry.value).text())];
  await pages.set('/a', page, { cacheControl: { revalidate: 600, expire: 3600 } });
  await uses.set('f', Promise.resolve({ value: new Blob(['bytes']).stream(), tags: ['use'], stale: 60, timestamp: Date.now(), expire: 3600, revalidate: 600 }));
  await is(found(), [page, 'bytes']);
  await Promise.all([pages.revalidateTag('page'), uses.updateTags(['use']), uses.refreshTags()]);
  await is(found(), [undefined, undefined]);
}

// Tests

async function clockAndData() {
  const [server, other] = await Promise.all([createServer(), createServer({ shards: 2 })]);
  const [{ clock }, c] = [server, server.client()];
  clock.freeze();
  clock.set(Y2100);
  await c.set('k', 'v', { ttl: '2h' });
  const waiting = c.blpop('none', { timeout: '30m' });
  await until('the wait', async () => /blocked_clients:1/.test(await c.info('clients')));
  same([clock.now(), (await c.call('TIME'))[0]], [+Y2100, String(Y2100 / 1000)]);
  clock.advance('1h');
  await is(waiting, null);
  clock.set(new Date(Y2100 - HOUR));
  await is(c.call('PTTL', 'k'), HOUR);

  await replies(c, 'JSON.SET j $ [1]\nBF.ADD b a\nCACHE.SET tagged v TAGS t\nCONFIG SET slowlog-max-len 7');
  await c.call('FUNCTION', 'LOAD', LIBRARY);
  await server.client({ database: 3 }).rpush('l', 'a');
  const snapshot = await server.snapshot();
  clock.resume();
  await until('the clock to run', () => clock.now() > Y2100 - HOUR);
  await server.reset();
  ok(Math.abs(clock.now() - Date.now()) < 60e3);
  await replies(c, 'DBSIZE => 0\nFUNCTION LIST => []');
  same((await send(c, 'CONFIG GET slowlog-max-len')).get('slowlog-max-len'), '7');
  for (const target of [server, other]) {
    target.clock.freeze();
    await target.client().set('surplus', 1);
    await target.restore(snapshot);
    await replies(target.client(), `EXISTS surplus => 0\nPTTL k => ${HOUR}\nJSON.GET j => "[1]"\nBF.CARD b => 1\nCACHE.INVALIDATE t\nGET tagged => null\nFCALL bump 1 n 1 => 1`);
    await is(target.client({ database: 3 }).lrange('l'), ['a']);
  }
  await Promise.all([server.close(), other.close()]);
}

async function faults() {
  const server = await createServer();
  const { faults } = server;
  const inside = server.client();
  const c = ioredis(server.url, { autoResendUnfulfilledCommands: false, maxRetriesPerRequest: null });
  await c.set('cart', 'tea');
  faults.failNext();
  faults.failNext('OOM command not allowed', { command: 'set', times: 2 });
  await is(inside.get('cart'), 'tea');
  await replies(c, 'SELECT 0 => "OK"\nGET cart => -ERR simulated failure\nSET cart a => -OOM\nGET cart => "tea"\nMULTI\nSET cart b => -OOM\nEXEC => -EXECABORT\nSET cart coffee => "OK"');
  faults.crossSlot();
  await replies(c, 'MGET a b => -CROSSSLOT\nMGET {a}1 {a}2 => [null,null]');
  faults.crossSlot(false);
  await replies(c, 'MGET a b => [null,null]');

  faults.delay('1h');
  let reply;
  const late = c.incr('n').then((n) => (reply = n));
  await until('the delayed command to run', () => inside.get('n'));
  await sleep(100);
  same(reply, undefined);
  faults.delay(0);
  await is(late, 1);

  const reconnected = new Promise((done) => c.once('ready', done));
  faults.dropConnections();
  await reconnected;
  await faults.down();
  same((await once(net.connect(server.port, '127.0.0.1'), 'error'))[0].code, 'ECONNREFUSED');
  await inside.set('cart', 'water');
  await faults.up();
  await until('the client', () => c.status === 'ready');
  await is(c.get('cart'), 'water');
  faults.failNext('LOADING not yet', { times: Number.POSITIVE_INFINITY });
  await replies(c, 'GET cart => -LOADING\nGET cart => -LOADING');
  await faults.clear();
  await is(c.get('cart'), 'water');
  faults.failNext();
  await server.reset();
  await is(c.get('cart'), null);
}

/** Nothing listens on these ports. */
async function dropIns() {
  const [{ port, other }] = await portsFor(1, 'port other');
  const [{ default: Redis, Cluster }, { createClient }] = [await load('ringshard/ioredis'), await load('ringshard/redis')];
  const data = { s: 'v', h: { a: '1' }, l: ['a', 'b'], set: new Set(['a']), z: new Map([['a', 2]]) };
  const io = new Redis({ host: 'localhost', port, password: 'any', tls: {}, data });
  await replies(io, 'GET s => "v"\nHGET h a => "1"\nLRANGE l 0 -1 => ["a","b"]\nSISMEMBER set a => 1\nZCOUNT z 2 2 => 1');
  const client = await createClient({ url: `redis://127.0.0.1:${port}` }).connect();
  const job = io.duplicate().blpop('jobs', 0);
  await client.rPush('jobs', 'mail');
  await is(job, ['jobs', 'mail']);
  await is(new Cluster([{ host: '127.0.0.1', port }]).get('s'), 'v');
  await is(new (require('ringshard/ioredis'))(other).get('s'), null);
  await is((await require('ringshard/redis').createClient({ url: `redis://localhost:${port}` }).connect()).get('s'), 'v');
  await io.expire('s', 3600);
  (await dropInServer(`redis://localhost:${port}`)).clock.advance('2h');
  await is(client.get('s'), null);
  await is((await dropInServer({ port })).client().hget('h', 'a'), '1');
  write('ends.cjs', `new (require('ringshard/ioredis'))(${port}).ping().then(console.log);`);
  await is(node(0, 'ends.cjs'), 'PONG\n');
}

/** Code that checks the variables of `run` and of the test runners' modules, and gives the server's count of such visits. */
const VISIT = `async function visit(assert, { env } = process) {
  assert.equal(new URL(env.REDIS_URL).host, env.REDIS_HOST + ':' + env.REDIS_PORT);
  assert.equal(env.KV_REST_API_URL + env.KV_REST_API_TOKEN, env.UPSTASH_REDIS_REST_URL + env.UPSTASH_REDIS_REST_TOKEN);
  const redis = new Redis(env.REDIS_URL);
  await redis.incr('visits').finally(() => redis.disconnect());
  return (await (await fetch(env.KV_REST_API_URL + '/get/visits?_token=' + encodeURIComponent(env.KV_REST_API_TOKEN))).json()).result;
}`;

/** The clients of these tests are given the addresses of servers in this process. To them those are real ones. */
async function runners() {
  const [real, kept] = await Promise.all([createServer(), createServer()]);
  for (const server of [real, kept]) await server.client().set('who', 'real');
  const env = { QUEUE_URL: kept.url, RINGSHARD_KEEP: 'QUEUE_URL', RINGSHARD_REPLACE: '*' };
  const common = `const [ADDRESS, PORT] = ['${real.url}', ${real.port}];
    const read = async (redis, key) => redis.get(key).finally(() => redis.disconnect());`;
  const allows = `assert.equal(await read(new Redis(ADDRESS), 'who'), null);
    allowRealServer(ADDRESS);
    assert.equal([await read(new Redis(ADDRESS), 'who'), await read(new Redis(process.env.QUEUE_URL), 'who')].join(), 'real,real');`;
  const tests = (before, more = '') => `${common} ${VISIT}
    ${before}(async () => {
      await (await dropInServer(ADDRESS)).client().call('FT.CREATE', 'kept', 'SCHEMA', 'a', 'TAG');
    });
    for (const name of ['first', 'after a reset']) test(name, async () => {
      const [io, other] = [new Redis({ host: 'localhost', port: PORT, password: 'any', tls: {} }), await createClient({ url: ADDRESS }).connect()];
      assert.equal([await io.incr('n'), await other.incr('n'), await (await dropInServer(ADDRESS)).client().get('n'), await io.call('FT._LIST')].join(), '1,2,2,kept');
      assert.equal([await visit(assert), await server.client().get('visits'), await server.client().get('n')].join(), '1,1,');
    });
    ${more}
    test('allowed', async () => { ${allows} });`;
  const fakeTime = (timers, options) => `test('fake time', async () => {
      ${timers}.useFakeTimers(${options});
      await server.client().set('k', 'v', { ttl: '1h' });
      ${timers}.advanceTimersByTime(7200e3);
      assert.equal(await server.client().get('k'), 'v');
      server.clock.follow();
      ${timers}.advanceTimersByTime(7200e3);
      assert.equal(await server.client().get('k'), null);
      ${timers}.useRealTimers();
    });`;
  const imports = (module) => `import { server } from 'ringshard/${module}'; import assert from 'node:assert/strict'; import Redis from 'ioredis'; import { createClient } from 'redis'; import { allowRealServer, dropInServer } from 'ringshard';`;
  const requires = "const [assert, Redis, { createClient }, { allowRealServer, dropInServer }] = ['node:assert/strict', 'ioredis', 'redis', 'ringshard'].map((name) => require(name));";
  write('node.mjs', `${imports('node-test')} import { before, test } from 'node:test'; ${tests('before')}`);
  write('vi.test.mjs', `${imports('vitest')} import { beforeAll, test, vi } from 'vitest'; ${tests('beforeAll', fakeTime('vi', "{ toFake: ['Date'] }"))}`);
  write('vitest.config.mjs', "export default { test: { include: ['vi.test.mjs'], setupFiles: ['ringshard/vitest'], testTimeout: 60e3, hookTimeout: 60e3 } };");
  write('one.test.cjs', `const { server } = require('ringshard/jest'); ${requires} ${tests('beforeAll', fakeTime('jest', "{ doNotFake: ['nextTick', 'setImmediate'] }"))}`);
  write('mock.test.cjs', `jest.mock('ioredis', () => require('ringshard/ioredis-mock')); const [assert, Redis] = [require('node:assert/strict'), require('ioredis')];
    const redis = new Redis('${real.url}', { data: { greeting: 'hello' } });
    for (const name of ['fake time', 'fake time, after a reset']) test(name, async () => {
      jest.useFakeTimers();
      assert.equal(await redis.expire('greeting', 60), 1);
      jest.advanceTimersByTime(60e3 + 1);
      assert.equal(await redis.get('greeting'), null);
      jest.useRealTimers();
    });`);
  write('jest.config.json', JSON.stringify({ setupFilesAfterEnv: ['ringshard/jest'], testRegex: 'test.cjs', transform: {}, cacheDirectory: newDir(), watchman: false, testTimeout: 60e3 }));
  // Mocha is no dependency. This does what it does with a module that is named in --require.
  write('mocha.cjs', `const { mochaHooks, server } = require('ringshard/mocha'); ${requires}
    const [steps, hooked] = [[], async (hooks) => { for (const hook of [hooks ?? []].flat()) await hook.call({}); }];
    const [before, test] = [(run) => steps.push(run), (_, run) => steps.push(async (hooks) => { await hooked(hooks.beforeEach); await run(); await hooked(hooks.afterEach); })];
    ${tests('before')}
    (async () => {
      const hooks = await (typeof mochaHooks === 'function' ? mochaHooks() : mochaHooks);
      await hooked(hooks.beforeAll);
      for (const step of steps) await step(hooks);
      console.log('passed');
    })();`);
  write('register.cjs', `${requires} ${common}
    (async () => {
      await new Redis(ADDRESS).set('who', 'embedded');
      assert.equal(await (await createClient({ url: ADDRESS }).connect()).getDel('who'), 'embedded');
      ${allows}
      console.log('passed');
    })();`);
  await is(node(0, env, '--require', 'ringshard/register', 'register.cjs'), 'passed\n');
  await is(node(0, env, 'mocha.cjs'), 'passed\n');
  await node(0, env, '--import', 'ringshard/node-test', '--test', 'node.mjs');
  await node(0, env, binOf('vitest'), 'run');
  await node(0, env, binOf('jest'), '--runInBand');
  same(await real.client().keys('*'), ['who']);
}

// The command line

async function run() {
  write('visit.cjs', `const Redis = require('ioredis'); ${VISIT}
    visit(require('node:assert/strict')).then((count) => (console.log(count, String(process.env.REDIS_PASSWORD)), process.exit(Number(process.argv[2]))));`);
  await is(cli(0, 'run', '--dir', 'kept', '--', process.execPath, 'visit.cjs', 0), '1 undefined\n');
  await is(cli(7, 'run', '--dir', 'kept', '--requirepass', 'secret', '--', process.execPath, 'visit.cjs', 7), '2 secret\n');
  await cli(127, 'run', '--', join(folder, 'no-such-program'));
  await cli(126, 'run', '--', join(folder, 'visit.cjs'));
  await cli(2, 'run');

  const elsewhere = (await createServer()).url;
  const inherited = { CELERY_BROKER_URL: `${elsewhere}/2`, QUEUE_URL: elsewhere, CACHE_REDIS_HOST: 'other', REDIS_URI: elsewhere, REDIS_ADDR: 'other', REDIS_PASSWORD: 'old', REDISCLI_AUTH: 'old' };
  const script = 'console.log(JSON.stringify(process.env)); setTimeout(() => {}, 120e3)';
  const running = launch({ ...inherited, RINGSHARD_KEEP: 'QUEUE_URL', RINGSHARD_REPLACE: 'REDIS_URI' }, binOf('ringshard'), 'run', '--', process.execPath, '-e', script);
  await until('the command', () => running.out.endsWith('}\n'));
  running.child.kill('SIGTERM');
  same([await running.ended, running.err.includes('CELERY_BROKER_URL'), running.err.includes('REDIS_URI')], [128 + 15, true, false]);
  const env = JSON.parse(running.out);
  const address = `127.0.0.1:${env.REDIS_PORT}`;
  const url = `redis://${address}`;
  const expected = { CELERY_BROKER_URL: `${url}/2`, QUEUE_URL: elsewhere, CACHE_REDIS_HOST: '127.0.0.1', REDIS_URI: url, REDIS_ADDR: address, REDIS_PASSWORD: '', REDISCLI_AUTH: '', VALKEY_URL: url, KV_URL: url };
  same(pick(env, Object.keys(expected).join(' ')), expected);
}

/** One server gets every option as a flag. */
async function options() {
  const dir = newDir();
  const flags = { ...Object.fromEntries(names().options.matchAll(/([\w-]+)=(?:'(.*?)'|(\S*))/g).map(([, name, quoted, plain]) => [name, quoted ?? plain])), port: await freePort(), dir };
  const served = launch(binOf('ringshard'), 'serve', ...Object.entries(flags).flatMap(([name, value]) => [`--${name}`, value]));
  await isReady(served);
  const socket = { path: join(dir, 's') };
  same([(await stat(socket.path)).mode & 0o777, textOf(join(dir, 'server.pid')).trim()], [0o770, String(served.child.pid)]);
  const [c, cache, queue] = await Promise.all([0, 1, 2].map((database) => plainClient(undefined, { socket, database })));
  const shown = 'database-maxmemory-policy disk-cache-timeout shutdown-delay maxmemory-compression log-replay-time';
  await is(configOf(c, shown), pick(flags, shown));
  await replies(c, 'LOLWUT => -ERR unknown command');

  const fill = async (client) => {
    for (let i = 0; i < 300; i++) await client.call('SET', i, 'x'.repeat(10_000));
  };
  await rejects(fill(queue), /OOM/);
  const queued = await queue.call('DBSIZE');
  await fill(cache);
  await until('evictions', async () => (await cache.call('DBSIZE')) < 150);
  await is(queue.call('DBSIZE'), queued);
  match(await c.call('INFO', 'databases'), /^memory_db1:used=\d+,limit=1048576,policy=allkeys-lrm/m);
  await c.call('SET', 'large', 'x'.repeat(200_000));
  await c.call('GET', 'large');
  for (const log of ['large-request', 'large-reply']) await until(log, async () => (await c.call('COMMANDLOG', 'LEN', log)) === 1);

  const heard = {};
  await (await redis().createClient({ socket }).on('error', () => {}).connect()).pSubscribe('__subkey*', (message, channel) => (heard[channel] = message));
  await send(c, 'HSET user name ada');
  await until('events of fields', () => Object.keys(heard).length === 4);
  same(heard, { '__subkeyspace@0__:user': 'hset|4:name', '__subkeyevent@0__:hset': '4:user|4:name', '__subkeyspaceitem@0__:user\nname': 'hset', '__subkeyspaceevent@0__:hset|user': '4:name' });
  c.call('SHUTDOWN').catch(() => {});
  same(await served.ended, 0, served.all);
  for (const line of served.out.trim().split('\n')) same(typeof JSON.parse(line), 'object');

  match(await cli(0, '--version'), /\d+\.\d+\.\d+\D+[0-9a-f]{7}/);
  for (const [command, listed] of Object.entries(names().help)) hasAll(`lost in ringshard ${command} --help`, (await cli(0, ...words(command), '--help')).split(/[\s,]+/), listed);
}

async function startAndStop() {
  const start = async (line, env) => started(line, (await portsFor(1, 'port httpPort'))[0], env);
  const dir = newDir();
  const cache = await start(`cache --maxmemory 8mb --dir ${dir} --shutdown-delay 600`);
  await is(configOf(cache, 'maxmemory-policy'), { 'maxmemory-policy': 'allkeys-lru' });
  // They are more than maxmemory. Which of them stay is not promised.
  const fill = async (server) => {
    for (let i = 0; i < 300; i++) await is(server.call('SET', `k${i}`, randomBytes(45e3).toString('base64')), 'OK');
  };
  await fill(cache);
  ok((await infoOf(cache)).evicted_keys > 0);
  await cli(1, 'serve', '--bind', '127.0.0.1', '--port', cache.port, '--http-port', 0, '--memcached-port', 0);
  await cli(2, 'serve', '--maxmemory', 'much', '--port', cache.port, '--http-port', 0, '--memcached-port', 0);
  // It goes on serving while a balancer notices, or until a second signal.
  cache.run.child.kill('SIGTERM');
  await until('/readyz to fail', async () => (await httpOf(cache)('GET', '/readyz')).body.status === 'stopping');
  await replies(cache, 'SET k v => "OK"');
  await cache.stop();
  same(readdirSync(dir), []);

  // A flag overrides a variable, and that a file. A file turns save points on.
  write('own.conf', `maxclients 77\ntimeout 1000\ntcp-keepalive 1\ninclude ${join(folder, 'more.conf')}\ndir ${dir}\n`);
  write('more.conf', 'maxmemory 8mb\n');
  write('password', 'secret\n');
  const line = 'own.conf --tcp-keepalive 3';
  const store = await start(line, { RINGSHARD_TIMEOUT: '2000', RINGSHARD_TCP_KEEPALIVE: '2', RINGSHARD_PASSWORD_FILE: join(folder, 'password') });
  await replies(store, 'PING => -NOAUTH\nAUTH secret');
  await is(configOf(store, 'maxclients timeout tcp-keepalive maxmemory-policy'), { maxclients: '77', timeout: '2000', 'tcp-keepalive': '3', 'maxmemory-policy': 'noeviction' });
  await rejects(fill(store), { message: /^OOM/ });
  await send(store, 'DELMATCH k*');
  await until('room for a key', () => succeeds(send(store, 'SET saved yes')));
  await replies(store, 'CONFIG SET slowlog-max-len 7\nCONFIG REWRITE => "OK"');
  await store.stop('SIGINT');
  const again = await start(`serve ${line}`, { RINGSHARD_PASSWORD: 'secret' });
  await replies(again, 'GET saved => "yes"\nCONFIG GET slowlog-max-len => ["slowlog-max-len","7"]');
  await again.stop();
  match(textOf(join(dir, 'dump.rdb')), /^REDIS00/);
}

async function durability() {
  const [dir, [ports]] = [newDir(), await portsFor(1, 'port')];
  const start = async () => {
    const server = await started(`serve --appendonly yes --dir ${dir}`, ports);
    match(await cli(0, 'cluster', 'wait', server.url), /all nodes are ready/);
    return server;
  };
  const first = await start();
  await replies(first, 'SET a 1\nSET b 2\nSET c 3');
  ok((await infoOf(first)).feature_level >= 10);
  await cli(3, 'cluster', 'wait', first.url, '--nodes', 2, '--timeout', '1s');
  await cli(2, 'cluster', 'nonsense', '--url', first.url);
  await first.stop('SIGKILL');
  const [, entry] = /^Entry (\d+) .*\n +1\. \[db 0\] SET b 2$/m.exec(await cli(0, 'log', 'show', dir));
  await cli(0, 'log', 'skip', dir, entry, '--request', 1, '--yes');
  for (const name of words('.DS_Store Thumbs.db')) writeFileSync(join(dir, 'appendonlydir', name), 'not ours');
  const second = await start();
  await replies(second, 'MGET a b c => ["1",null,"3"]');
  await cli(0, 'cluster', 'snapshot', '--url', second.url);
  await until('the snapshot', () => existsSync(join(dir, 'snapshotdir')) && readdirSync(join(dir, 'snapshotdir')).length > 0);
  await second.stop();
  await cli(1, 'cluster', 'status', second.url);

  const options = { dir: newDir() };
  const plain = await createServer(options);
  await replies(plain.client(), 'SET before 1\nCONFIG SET appendonly yes => "OK"\nSET after 2');
  await plain.close();
  await replies((await createServer({ ...options, appendonly: true })).client(), 'MGET before after => ["1","2"]');
}

async function scripts() {
  const server = await createServer();
  write('limit.lua', "local count = redis.call('INCR', KEYS[1])\nredis.log(redis.LOG_NOTICE, 'visits so far:', count)\nreturn count > tonumber(ARGV[1])\n");
  write('counters.lua', LIBRARY);
  const failing = launch(binOf('ringshard'), ...words('script run --embedded limit.lua visits , ten'));
  same([await failing.ended, failing.all.includes('visits so far: 1'), failing.all.includes('limit.lua:3:')], [3, true, true], failing.all);
  match(await cli(0, 'script', 'run', '--url', `${server.url}/2`, '--function', 'bump', 'counters.lua', 'n', ',', 4711), /\b4711\b/);
  await is(server.client({ database: 2 }).get('n'), '4711');
  await cli(1, 'script', 'run', '--embedded', 'missing.lua');
}

async function transfers() {
  const [source, target] = await Promise.all([createServer({ dir: newDir() }), createServer({ shards: 2, dir: newDir() })]);
  const [from, to] = await Promise.all([plainClient(source.url), plainClient(target.url)]);
  await replies(from, `
    CACHE.SET s v PXAT ${+Y2100} STALE 5000 MCFLAGS 9 TAGS t
    CACHE.STALE t
    JSON.SET j $ [1]
    BF.ADD b a
    HSET h a x
    HPEXPIREAT h ${+Y2100} FIELDS 1 a
    FT.CREATE i SCHEMA a TAG
    XADD x 1-1 a 1
    XGROUP CREATE x g 0
    XREADGROUP GROUP g me STREAMS x >`);
  await from.call('FUNCTION', 'LOAD', LIBRARY);
  await source.client({ database: 3 }).rpush('l', 'a', 'b');
  const common = `CACHE.ENTRY s => ["v",9,5000,1,["t"]]\nPEXPIRETIME s => ${+Y2100 + 5000}\nHPEXPIRETIME h FIELDS 1 a => [${+Y2100}]\nXACK x g 1-1 => 1\nFCALL bump 1 n 2 => 2\nSELECT 3\nLRANGE l 0 -1 => ["a","b"]\nSELECT 0`;
  const whole = `${common}\nJSON.GET j => "[1]"\nBF.CARD b => 1\nFT.SEARCH i @a:{x} NOCONTENT => [1,"h"]`;
  match(await cli(0, 'backup', source.url, 'monday'), /backed up 6 keys/);
  same(readdirSync(join(folder, 'monday')).sort(), ['backup.json', 'dump.rdb']);
  await cli(2, 'backup', `${source.url}/3`, 'tuesday');
  await replies(to, 'SET surplus 1\nFT.CREATE surplus SCHEMA a TAG');
  await cli(1, 'restore', 'monday', target.url);
  await replies(to, 'KEYS * => ["surplus"]');
  match(await cli(0, 'restore', 'monday', target.url, '--replace'), /restored 6 keys/);
  rmSync(join(folder, 'monday/backup.json'));
  await cli(1, 'restore', 'monday', target.url, '--replace');
  await replies(to, `${whole}\nEXISTS surplus => 0\nFT._LIST => ["i"]\nFLUSHALL\nFUNCTION FLUSH`);
  match(await cli(0, 'import', source.url, target.url), /imported 6 keys/);
  await replies(to, `${whole}\nFLUSHALL\nFUNCTION FLUSH`);
  await cli(0, 'import', `${source.url}/3`, `${target.url}/5`);
  await is(target.client({ database: 5 }).keys('*'), ['l']);
  for (const [reader, expected] of Object.entries({ ringshard: whole, redis: common, 'redis-json': `${common}\nJSON.GET j => "[1]"` })) {
    await cli(0, 'export', source.url, 'export.rdb', '--for', reader);
    await cli(0, 'import', 'export.rdb', target.url);
    await replies(to, `${expected}\nFLUSHALL\nFUNCTION FLUSH`);
  }
}

async function loadTests() {
  const [ports] = await portsFor(1, 'memcachedPort');
  const server = await createServer({ ...ports, httpPort: 'any' });
  const c = server.client();
  const run = async (options, { url = server.url, file = 'result.json', code = 0 } = {}) => {
    await c.flushAll();
    await cli(code, 'load', url, ...words(`--timeout 60s -q --json ${file} ${options}`));
    return JSON.parse(textOf(file));
  };
  const stored = async () => Promise.all((await c.keys('*')).map(async (key) => ({ size: await c.strlen(key), ttl: await c.call('TTL', key) })));
  server.clock.freeze();
  // With one connection, each key is missed once and then stored.
  const { format, version, totals } = await run('--workload cache --keys 50 -n 1000 -c 1 --html run.html --hlog run.hlog --slo errors<0.1%', { file: 'before.json' });
  const values = await stored();
  same([format, version, totals.failed, totals.misses, totals.hits], ['ringshard-load', 1, 0, values.length, 1000 - values.length]);
  ok(totals.latency.p50 > 0 && totals.latency.p99 >= totals.latency.p50 && typeof totals.latency.histogram === 'string');
  ok(values.every(({ size, ttl }) => size >= 100 && size <= 100 * 1024 && ttl >= 10 && ttl <= 600) && /<html/i.test(textOf('run.html')) && textOf('run.hlog').includes('1.3'));
  await run('--workload cache --keys 50 -n 1000 -c 2 -P 4 --verify --distribution zipf:0.5 --value-size log:200-400 --ttl none', { file: 'after.json' });
  ok((await stored()).every(({ size, ttl }) => size >= 200 && size <= 400 && ttl === -1));
  await cli(0, 'load', 'compare', 'before.json', 'after.json', '--html', 'difference.html');
  const files = newDir();
  writeFileSync(join(files, 'page.html'), '<p>a real value</p>');
  await run(`--workload cache --values ${files} --value-size files --keys 5 -n 50 -c 1 --rate 1k`);
  await is(c.get(await c.call('RANDOMKEY')), '<p>a real value</p>');
  await run('--workload hash --fields 3 --keys 20 -n 300 -c 2 --threads 2');
  await is(c.dbSize(), 20);
  for (const [url, options] of [[`memcached://127.0.0.1:${ports.memcachedPort}`, '--workload ycsb-b'], [`${server.httpUrl}/v1/keys/{key}`, '--ratio 1:10']]) {
    const { totals } = await run(`${options} --preload --keys 20 -n 200 -c 2`, { url });
    same([url, totals.failed, totals.misses, totals.hits > 0], [url, 0, 0, true]);
  }
  await run('--keys 20 -n 200 -c 1 --slo p99<1us', { code: 99 });
  await cli(2, 'load', server.url, '--workload', 'nonsense');
}

async function traces() {
  const server = await createServer();
  const c = await plainClient(server.url);
  server.clock.freeze();
  const replay = async (file, text, options = '--speed max -c 1 -P 1') => {
    await c.call('FLUSHALL');
    if (file !== '-') write(file, text);
    const run = launch(binOf('ringshard'), 'load', server.url, ...words(`--trace ${file} --timeout 60s -q --json result.json ${options}`));
    run.child.stdin.end(file === '-' ? text : undefined);
    same(await run.ended, 0, run.all);
    const result = JSON.parse(textOf('result.json'));
    for (const warning of result.trace.warnings) ok(run.err.includes(warning), warning);
    return result;
  };
  const counts = ({ totals }) => [totals.hits, totals.misses];
  const rows = ['cache_key;TTL (ms);op;bytes;timestamp', 'a;60000;set;100;0.1', 'a;;get;100;0.2', '"b;c";;get;30;0.3', '"b;c";;read;30;0.4', 'd;;put;5;0.5', 'd;;del;;0.6', 'e;;get;0;0.7'];
  const csv = await replay('trace.csv.gz', gzipSync(rows.join('\n')));
  same([pick(csv.totals, 'hits misses hitBytes missedBytes'), csv.trace.unsizedMisses, csv.trace.lines > 0], [{ hits: 2, misses: 2, hitBytes: 130, missedBytes: 30 }, 1, true]);
  for (const name of words('usedBytes residentBytes cpuSeconds')) ok(csv.usage[name] >= 0, name);
  await replies(c, 'PTTL a => 60000\nSTRLEN b;c => 30\nEXISTS d e => 0');
  same(counts(await replay('-', '0,t,1,20,7,get,0\n0,t,1,20,7,gets,0\n0,u,1,9,7,add,50\n', '--speed max --warmup-requests 1')), [1, 0]);

  // An access log, with its newest line first.
  const day = '04/Mar/2030:10:00';
  const log = ['id,time,method,path,bytes', `4,${day}:09 +0000,GET,/a,7`, `3,${day}:06 +0000,HEAD,/b,7`, `2,${day}:03 +0000,POST,/a,7`, `1,${day}:00 +0000,GET,/c,5`].join('\n');
  const sorted = await replay('access.csv', log);
  same([counts(sorted), sorted.trace.skipped.HEAD], [[1, 1], 1]);
  await replies(c, 'STRLEN /a => 7\nSTRLEN /c => 5\nDBSIZE => 2');
  same(counts(await replay('access.csv', log, '--speed max -c 1 -P 1 --order file --columns key=path,size=bytes')), [0, 2]);

  const commands = ['SET m v EX 1000', 'MGET m none', 'HSET h f v', 'HGET h other', 'CACHE.SET t v TAGS tag', 'CACHE.GET t', 'FLUSHALL'];
  const lines = commands.map((line, i) => `1700000000.10000${i} [0 127.0.0.1:5000] ${line.replace(/\S+/g, '"$&"')}\n`);
  const monitor = await replay('traffic.txt', `OK\n${lines.join('')}1700000000.100009 [1 lua] "hset" "h" "f" "w"\n`, '--speed 10');
  same([counts(monitor), monitor.trace.skipped.FLUSHALL], [[3, 1], 1]);
  await replies(c, 'TTL m => 100\nCACHE.TAGS t => ["tag"]\nSELECT 1\nHGET h f => "w"');
}

// Memory

async function compression() {
  const server = await createServer({ maxmemory: '16mb', maxmemoryPolicy: 'allkeys-lfu', httpPort: 'any' });
  const c = await plainClient(server.url);
  const page = (i) => `<li>row of page ${i}</li>`.repeat(i % 250 === 249 ? 60_000 : 1000);
  // They are more than maxmemory. Which of them stay is not promised.
  for (let i = 0; i < 1000; i++) await (i % 2 ? c.call('SET', `page:${i}`, page(i)) : c.call('HSET', `page:${i}`, 'data', page(i)));
  await until('compression', async () => (await infoOf(c)).compressed_values > 0);
  const found = await Promise.all(range(1000, (i) => (i % 2 ? c.call('GET', `page:${i}`) : c.call('HGET', `page:${i}`, 'data'))));
  ok(found.some((value) => value !== null) && found.every((value, i) => value === null || value === page(i)));
  ok((await infoOf(c)).compression_saved_bytes > 0);

  let reply;
  await until('the curve', async () => {
    await Promise.all(range(2000, (i) => c.call('GET', `absent:${i}`)));
    return (reply = pairs(await send(c, 'MEMORY CURVE'))).curve.length > 0;
  });
  const curve = new Map(reply.curve);
  for (const times of [0.25, 0.5, 1, 2, 4]) ok(curve.get(times * 2 ** 24) >= 0 && curve.get(times * 2 ** 24) <= 1, `${times} times the memory`);
  same([typeof reply.advice, typeof reply['disk-cache-advice'], reply['disk-cache-curve'].length], ['string', 'string', 4]);
  for (const name of words('seconds lookups sampled-lookups servers misses-evicted misses-expired misses-invalidated misses-unknown')) ok(reply[name] >= 0, name);
  const text = await metricsOf(server);
  for (const [name, label] of [['curve_lookups'], ['curve_misses', 'memory="0.25"'], ['curve_misses_by_cause'], ['curve_disk_cache_misses', 'size="16"'], ['curve_disk_cache_written_bytes', 'size="2"']])
    ok(metric(text, name, label) >= 0, name);
  await replies(c, 'CONFIG SET maxmemory-compression no maxmemory-weigh-sizes no => "OK"\nMEMORY PURGE => "OK"');
}

async function diskCache() {
  const [dir, [ports]] = [newDir(), await portsFor(1, 'port httpPort memcachedPort')];
  const c = await started(`cache --maxmemory 8mb --disk-cache 256mb --disk-cache-timeout 60000 --disk-cache-writes-per-day 0 --dir ${dir}`, ports);
  // They are three times the memory, and do not compress.
  const values = range(1200, () => randomBytes(15e3).toString('base64'));
  for (const [i, value] of values.entries()) await (i % 2 ? c.call('CACHE.SET', `k${i}`, value, 'PXAT', +Y2100, 'TAGS', `t${i % 4}`) : c.call('HSET', `k${i}`, 'data', value));
  await until('cold keys', async () => (await infoOf(c, 'diskcache')).disk_cache_keys > 0);
  ok(existsSync(join(dir, 'ringshard.cache')));
  // Any key may be evicted, but here most must stay, which the memory alone does not allow.
  const check = async (client) => {
    const found = [];
    for (let i = 0; i < values.length; i++) found.push(await (i % 2 ? client.call('GET', `k${i}`) : client.call('HGET', `k${i}`, 'data')));
    ok(found.every((value, i) => value === null || value === values[i]) && found.filter(Boolean).length > 800, `${found.filter(Boolean).length} values were found`);
  };
  await check(c);
  ok([undefined, values[1]].includes((await memcached(ports.memcachedPort, 'get k1'))[1]));
  const response = await fetch(`${c.httpUrl}/v1/keys/k3`);
  ok(response.status === 404 || (await response.text()) === values[3]);
  const info = await infoOf(c, 'diskcache');
  for (const name of words(names().diskCache)) ok(info[`disk_cache_${name}`] >= 0, name);
  same([/^(ok|slow)$/.test(info.disk_cache_status), info.disk_cache_size, info.disk_cache_hits > 0], [true, String(2 ** 28), true]);
  ok(metric(await metricsOf(c), 'disk_cache_hits_total') > 0);

  const copy = await createServer({ maxmemory: '128mb' });
  await cli(0, 'export', c.url, 'all.rdb');
  await cli(0, 'import', 'all.rdb', copy.url);
  await check(await plainClient(copy.url));
  await replies(c, `CACHE.INVALIDATE t1\nEXISTS ${range(300, (i) => `k${4 * i + 1}`).join(' ')} => 0`);
  await c.stop();
}

// Clusters. Slow ticks and long timeouts keep a busy machine from holding elections, or from taking a node for dead.

const KEYS = range(60, (i) => `key:${i}`);
const SET_ALL = "for _, key in ipairs(KEYS) do redis.call('SET', key, ARGV[1]) end return #KEYS";
const NODE = { httpPort: 'any', shards: 1, clusterSecret: SECRET, clusterTick: 150, clusterWriteTimeout: 60e3, onLog() {} };

async function splitting([a, b, c]) {
  await is(transaction(a, ...KEYS.map((key) => `SET ${key} 1`), 'INCR key:0', 'EXPIRE key:0 1000', 'MGET key:0 key:1', 'PUBLISH channel m'), [...KEYS.map(() => 'OK'), 2, 1, ['2', '1'], 0]);
  await is(transaction(a, 'CACHE.SET key:1 v TAGS t', 'CACHE.SET key:2 v TAGS t', 'CACHE.INVALIDATE t', 'EXISTS key:1 key:2').then((all) => all[3]), 0);
  await is(a.call('EVAL', SET_ALL, KEYS.length, ...KEYS, 100), KEYS.length);
  await is(b.call('MGET', ...KEYS), KEYS.map(() => '100'));

  // Split scripts are isolated. So these transfers, which read and then write, lose nothing, and no reader sees one half done.
  const MOVE = "local from, to = redis.call('GET', KEYS[1]), redis.call('GET', KEYS[2]) redis.call('SET', KEYS[1], from - 1) redis.call('SET', KEYS[2], to + 1)";
  const SUM = "local sum = 0 for _, key in ipairs(KEYS) do sum = sum + redis.call('GET', key) end return sum";
  const accounts = KEYS.slice(0, 6);
  await Promise.all([a, b, c].map(async (node, n) => {
    for (let i = 0; i < 15; i++) {
      await node.call('EVAL', MOVE, 2, accounts[(n + i) % 6], accounts[(n + i + 1 + (i % 4)) % 6]);
      await is(node.call('EVAL_RO', SUM, 6, ...accounts), 600);
    }
  }));
  await a.call('FUNCTION', 'LOAD', "#!lua name=both\nredis.register_function('both', function(keys) return {redis.call('GET', keys[1]), redis.call('GET', keys[2])} end)");
  await replies(b, `
    FCALL both 2 key:10 key:11 => ["100","100"]
    EVAL «local sum = 0 for i = 1, 20 do sum = sum + redis.call('INCR', 'undeclared:' .. i) end return sum» 0 => 20
    EVAL «redis.call('GET', 'key:1') return string.sub(redis.pcall('LPUSH', 'key:2', 'x').err, 1, 9)» 0 => "WRONGTYPE"
    EVAL «local keys = redis.call('KEYS', 'key:*') for _, key in ipairs(keys) do redis.call('DEL', key) end return #keys» 0 => 60
    DBSIZE => 20
    SET {user:1}:name Ada
    RENAME {user:1}:name {user:1}:old => "OK"`);
  await replies(c, `EVAL «${SET_ALL}» 3 a b c v => 3`);
  ok((await infoOf(a, 'cluster')).cluster_cross_slot_splits > 0 && metric(await metricsOf(a), 'cluster_cross_slot_splits_total') > 0);
  await replies(c, `CONFIG SET cluster-cross-slot refuse\nEVAL «${SET_ALL}» 3 a b c w => -CROSSSLOT\nMGET a b c => ["v","v","v"]\nFLUSHALL\nDBSIZE => 0`);
}

/** Such a cluster may forget keys if the machine stalls for a whole lease, which here is 6 s. */
async function cacheCluster() {
  const [ports, dir] = [await portsFor(3, 'port clusterPort httpPort memcachedPort'), newDir()];
  const options = '--maxmemory 64mb --shards 1 --cluster-tick 200 --cluster-write-timeout 60000 --shutdown-timeout 100 --notify-keyspace-events Ex';
  const start = (i) => started(`cache --join ${listOf(ports)} --node-id ${'abc'[i]} --dir ${dir} ${options}`, ports[i]);
  const nodes = await Promise.all(range(3, start));
  const [a, b, c] = nodes;
  match(await settled(a.url, 3), /^3 groups, 3 nodes, all nodes are ready$/m);
  const defaults = { 'cluster-storage': 'memory', replicas: '1', 'maxmemory-policy': 'allkeys-lru', 'cluster-cross-slot': 'split' };
  await is(configOf(b, Object.keys(defaults).join(' ')), defaults);
  await until('a tolerated failure', async () => (await infoOf(a, 'cluster')).cluster_tolerated_failures === '1' && metric(await metricsOf(a), 'cluster_tolerated_failures') === 1);
  match(await cli(0, 'cluster', 'status', a.url), /^the cluster survives 1 further failure$/m);
  await is(a.call('CONFIG', 'SET', 'join', listOf(ports.toReversed())), 'OK');
  await splitting(nodes);

  // Any node serves any key, in any protocol. It searches all groups, and its subscribers hear all of them.
  await send(a, 'FT.CREATE all PREFIX 1 n: SCHEMA n NUMERIC');
  for (let n = 0; n < 40; n++) await a.call('HSET', `n:${n}`, 'n', n);
  await replies(b, 'FT.SEARCH all «@n:[10 +inf]» SORTBY n DESC LIMIT 0 2 NOCONTENT => [30,"n:39","n:38"]');
  await memcached(ports[1].memcachedPort, ...KEYS.flatMap((key) => [`set ${key} 0 0 1`, 'm']));
  for (const key of KEYS.slice(0, 10)) same((await httpOf(c)('GET', `/v1/keys/${key}`)).body, 'm');
  const cluster = new (require(CLIENTS.ioredis).Cluster)([{ host: '127.0.0.1', port: a.port }], { slotsRefreshTimeout: 60e3, redisOptions: { connectionName: 'cluster-client' } });
  await is(Promise.all(KEYS.map((key) => cluster.get(key))), KEYS.map(() => 'm'));
  same((await Promise.all(cluster.nodes('master').map((node) => node.keys('key:*')))).flat().sort(), KEYS.toSorted());
  const cache = (await load('ringshard/cache')).createCache(cluster, PATIENT);
  await caches(cache, 'clustered');
  same([await cache.set('k', 1, { tags: ['t'] }), await cache.get('k')], [true, 1]);
  cluster.disconnect();
  const [subscriber, expired] = [ioredis(b.url), new Set()];
  await subscriber.on('message', (_, key) => expired.add(key)).subscribe('__keyevent@0__:expired');
  await until('the events of all groups', async () => {
    await Promise.all(KEYS.map((key) => a.call('SET', key, 'v', 'PX', 1)));
    await sleep(200);
    await b.call('MGET', ...KEYS);
    return expired.isSupersetOf(new Set(KEYS));
  });

  // A restart keeps the keys, with their tags and times.
  await Promise.all(KEYS.map((key) => send(a, `CACHE.SET ${key} ${key} PXAT ${+Y2100} TAGS all`)));
  await c.stop();
  match(c.run.all, /This node has handed its slots over, with all keys/);
  await is(b.call('MGET', ...KEYS), KEYS);
  const again = await start(2);
  await settled(again.url, 3);
  await is(again.call('MGET', ...KEYS), KEYS);
  for (const key of KEYS) await is(again.call('PEXPIRETIME', key), +Y2100);
  await replies(b, 'CACHE.INVALIDATE all');
  await is(a.call('EXISTS', ...KEYS), 0);
  same([(await infoOf(a)).cluster_forgotten, readdirSync(dir)], ['0', []]);
  await hasMetrics([a, b], 'groupMetrics');

  // If a node dies, the others take over its slots.
  await again.stop('SIGKILL');
  await until('all slots to be served', () => succeeds(a.call('MSET', ...KEYS.flatMap((key) => [key, 'new']))));
  await is(b.call('MGET', ...KEYS), KEYS.map(() => 'new'));
}

/** Each node takes every kind of write, whether it leads or not, and a read on any node sees it at once. */
async function writesAnywhere(servers, tags) {
  const clients = servers.map((server) => server.client());
  const everywhere = (read, expected) => Promise.all(clients.map((c) => is(read(c), expected)));
  await patiently(() => clients.at(-1).call('FUNCTION', 'LOAD', 'REPLACE', LIBRARY));
  for (const [i, c] of clients.entries()) {
    const other = clients[(i + 1) % clients.length];
    const key = (tag, name) => `{${tag}}:${i}:${name}`;
    await Promise.all(
      tags.map(async (tag) => {
        const [n, list, pool, drawn, jobs] = ['n', 'list', 'pool', 'drawn', 'jobs'].map((name) => key(tag, name));
        await is(c.set(n, 1), true);
        await everywhere((one) => one.get(n), '1');
        await is(c.eval("redis.call('RPUSH', KEYS[2], 'eval') return redis.call('INCR', KEYS[1])", [n, list]), 2);
        await everywhere((one) => one.get(n), '2');
        await is(c.multi().incr(n).rpush(list, 'multi').sadd(pool, ...'abcdefgh').exec(), [3, 2, 8]);
        await everywhere((one) => one.lrange(list), ['eval', 'multi']);
        await is(c.fcall('bump', [n], [1]), 4);
        let runs = 0;
        const add = async (tx) => {
          const value = Number(await tx.get(n));
          if (++runs === 1) await other.incr(n);
          await tx.multi().set(n, value + 10).exec();
        };
        await c.transaction([n], add);
        await everywhere((one) => one.get(n), '15');
        const result = await c.eval("local r = redis.call('SPOP', KEYS[1]) .. math.random(1e6) .. redis.call('TIME')[2] redis.call('SET', KEYS[2], r) return r", [pool, drawn]);
        await everywhere((one) => Promise.all([one.get(drawn), one.sisMember(pool, result[0])]), [result, false]);
        const popped = c.blpop(jobs);
        await other.rpush(jobs, 'job', 'left');
        await is(popped, [jobs, 'job']);
        await everywhere((one) => one.lrange(jobs), ['left']);
      }),
    );
    await c.mset(tags.map((tag) => [key(tag, 'm'), tag]));
    await everywhere((one) => one.mget(...tags.map((tag) => key(tag, 'm'))), tags);
    same((await httpOf(servers[i])('PUT', `/v1/keys/web:${tags[0]}:${i}?type=list`, ['a'])).status, 201);
    await everywhere((one) => one.lrange(`web:${tags[0]}:${i}`), ['a']);
  }
}

async function storeCluster() {
  const ports = (await portsFor(3, 'port clusterPort httpPort')).map((one) => ({ ...one, dir: newDir() }));
  const options = `--join ${listOf(ports)} --shards 1 --cluster-tick 150 --cluster-write-timeout 60000`;
  const start = (i) => started(`serve ${options} --node-id ${'abc'[i]} --availability-zone zone-${i} --dir ${ports[i].dir}`, ports[i]);
  const nodes = await Promise.all(range(3, start));
  match(await settled(nodes[0].url, 3), /^1 group, 3 nodes, all nodes are ready$/m);
  await is(nodes[1].call('EVAL', SET_ALL, KEYS.length, ...KEYS, 'v'), KEYS.length);
  const hasKeys = (node) => is(patiently(() => node.call('MGET', ...KEYS)), KEYS.map(() => 'v'));
  await until('no group to be at risk', async () => metric(await metricsOf(nodes[0]), 'groups_at_risk', 'zone="zone-2"') === 0);
  match(await cli(0, 'cluster', 'status', nodes[0].url), /^the loss of any one zone would stop no group$/m);
  await hasMetrics(nodes, 'clusterMetrics');
  const sentinel = ioredis({ name: 'ringshard', sentinels: ports.map(({ port }) => ({ host: '127.0.0.1', port })) });
  await is(sentinel.get('key:0'), 'v');
  sentinel.disconnect();

  // The leader dies, and comes back without its disk.
  let leader;
  await until('a leader', async () => (leader = (await Promise.all(nodes.map((node) => node.call('ROLE')))).findIndex(([role]) => role === 'master')) >= 0);
  await nodes[leader].stop('SIGKILL');
  const other = nodes[(leader + 1) % 3];
  await patiently(() => other.call('SET', 'after', 'the failure'));
  await hasKeys(other);
  rmSync(ports[leader].dir, { recursive: true });
  mkdirSync(ports[leader].dir);
  nodes[leader] = await start(leader);
  await cli(0, 'cluster', 'wait', nodes[leader].url, '--nodes', 3, '--timeout', '120s');
  await hasKeys(nodes[leader]);
  match(await cli(0, 'backup', nodes[leader].url, 'monday'), /backed up 61 keys/);
  const single = await createServer();
  await cli(0, 'restore', 'monday', single.url);
  await hasKeys(single.client());
}

/** A store grows by a node, and shrinks again. */
async function growing() {
  const [one, two] = await portsFor(2, 'port clusterPort');
  const a = await createServer({ ...NODE, ...one, nodeId: 'a', replicas: 1, dir: newDir() });
  await patiently(() => a.client().mset(KEYS.map((key) => [key, key])));
  const b = await createServer({ ...NODE, ...two, nodeId: 'b', join: listOf([one]), dir: newDir() });
  match(await settled(b.url, 2), /^2 groups, 2 nodes/m);
  same((await statusOf(a.url)).partitioning.groups.map(({ reach }) => ['up', 'unknown'].includes(reach)), [true, true]);
  await is(b.client().mget(...KEYS), KEYS);
  for (const server of [a, b]) await send(server.client(), 'CONFIG SET cluster-balance no');
  await writesAnywhere([a, b], ['b', 'a']);
  for (const server of [a, b]) await send(server.client(), 'CONFIG SET cluster-balance yes');
  match(await cli(0, 'cluster', 'drain', 'b', '--url', a.url, '--timeout', '120s'), /node b may be stopped/);
  await b.close();
  await is(patiently(() => a.client().mget(...KEYS)), KEYS);
}

/** Four nodes would be four groups under `replicas 3`. */
async function oneGroup() {
  const ports = await portsFor(4, 'port clusterPort');
  const start = (i) => createServer({ ...NODE, ...ports[i], nodeId: 'abcd'[i], replicas: 'all', join: listOf(ports), clusterTopology: 'hidden', dir: newDir() });
  const [a, b] = await Promise.all(range(4, start));
  await settled(a.url, 4);
  const c = await plainClient(b.url);
  await is(transaction(c, 'RPUSH waiting job', 'RENAME waiting queue', 'LMOVE queue active LEFT LEFT'), [1, 'OK', 'job']);
  await replies(c, 'BRPOP queue active 10 => ["active","job"]\nCONFIG GET replicas => ["replicas","all"]\nCLUSTER SLOTS => -');
  same(pick(pairs(await send(c, 'HELLO 2')), 'mode role'), { mode: 'standalone', role: 'master' });
  const { partitioning } = await statusOf(a.url);
  same([partitioning.groups.length, partitioning.replicas], [1, 4]);
}

async function peers() {
  const ports = await portsFor(3, 'peer');
  const list = ports.map(({ peer }, i) => `${'abc'[i]}=127.0.0.1:${peer}`).join();
  const servers = await Promise.all([...'abc'].map((nodeId) => createServer({ ...NODE, clusterEnabled: true, nodeId, peers: list, leaderlessDatabase: 15, dir: newDir() })));
  const [a, b, c] = servers;
  const ask = (...args) => node(0, { RINGSHARD_URL: a.url }, binOf('ringshard'), 'cluster', ...args);
  await ask('wait', '--nodes', 3, '--timeout', '120s');
  await writesAnywhere(servers, ['one']);
  const registers = servers.map((server) => server.client({ database: 15 }));
  await patiently(() => registers[0].set('n', 0));
  same((await Promise.all(registers.map((client) => client.incr('n')))).sort(), [1, 2, 3]);
  await locks(registers[1], registers[2]);

  await ask('transfer', 'b');
  await until('the new leader', async () => String(await send(c.client(), 'SENTINEL GET-MASTER-ADDR-BY-NAME ringshard')) === `127.0.0.1,${b.port}`);
  await replies(await plainClient(c.url), 'SET greeting hello => "OK"\nREADWRITE\nGET greeting => -MOVED 12714');
  const http = httpOf(c);
  same((await http('POST', '/v1/cluster/quorum', { voters: 2 })).body, { done: true });
  same([(await http('POST', '/v1/cluster/snapshot', {})).body, (await http('GET', '/v1/cluster')).body.featureLevel >= 10], [{ done: true }, true]);

  // The secret changes while the nodes run. No command returns it.
  ok(!JSON.stringify([...(await send(a.client(), 'CONFIG GET *'))]).includes(SECRET));
  for (const server of servers) await server.client().call('CONFIG', 'SET', 'cluster-secret', `another-${SECRET}`, 'cluster-old-secret', SECRET);
  for (const server of servers) await server.client().call('CONFIG', 'SET', 'cluster-old-secret', '');
  await patiently(() => a.client().set('k', 'v'));
  for (const server of servers) await is(patiently(() => server.client().get('k')), 'v');

  await Promise.all([a.close(), b.close()]);
  await until('/readyz to fail', async () => (await http('GET', '/readyz')).status === 503);
  same((await http('GET', '/readyz?noleader')).status, 200);
}

async function spread() {
  const [{ port, peer }] = await portsFor(1, 'port peer');
  const server = await started(`serve --cluster-enabled yes --node-id a --peers a=127.0.0.1:${peer} --dir ${newDir()}`, { port }, { RINGSHARD_CLUSTER_SECRET: SECRET });
  await patiently(() => server.call('SET', 'k', 'v'));
  await cli(0, 'cluster', 'spread', '--replicas', 'all', '--url', server.url);
  await until('the spread', async () => (await infoOf(server, 'cluster')).cluster_replicas === 'all');
  await is(patiently(() => server.call('GET', 'k')), 'v');
}

/** A later release may add names, but must keep these. */
function names() {
  return {
    // The options of the manual's reference, each with a valid value.
    options: `
      port= bind=127.0.0.1 unixsocket=s unixsocketperm=770 io-threads=1 io-threads-batch-us=100 tcp-backlog=511 tcp-keepalive=300 timeout=0
      maxclients=10000 memcached-port=0 memcached-udp-port=0 udp-bind=127.0.0.1 udp-reply-factor=3 udp-rate=1000 udp-trust-loopback=yes memcached-item-size-max=1048576
      memcached-flush-all=yes http-port=any http-bind=127.0.0.1 http-hosts= http-cors-origins= http-api=read-write http-writes=no http-chat=yes http-body-limit=16777216
      http-json-limit=1048576 http-batch-limit=1000 http-header-limit=16384 http-header-timeout=10 http-request-timeout=60 http-keep-alive=60 http-heartbeat=15
      http-max-connections=1000 upstash-port=0 upstash-token=a upstash-readonly-token=b tls-port=0 memcached-tls-port=0 http-tls-port=0 tls-cluster=no tls-cert-file=
      tls-key-file= tls-key-file-pass= tls-ca-cert-file= tls-ca-cert-dir= tls-auth-clients=yes tls-dh-params-file= tls-protocols='TLSv1.2 TLSv1.3' tls-ciphers=
      tls-ciphersuites= tls-prefer-server-ciphers=no tls-session-caching=yes tls-session-cache-timeout=300 tls-handshake-timeout=10 requirepass= masteruser= masterauth=
      cluster-secret= cluster-old-secret= cluster-secret-optional=no user='reader on nopass ~* +@read' aclfile= rename-command='LOLWUT ""' acllog-max-len=128
      acl-pubsub-default=resetchannels protected-mode=yes enable-debug-command=local enable-protected-configs=no maxmemory=256mb maxmemory-policy=noeviction
      maxmemory-weigh-sizes=no maxmemory-compression=no database-maxmemory='1 1mb 2 1mb' database-maxmemory-policy='1 allkeys-lrm 2 noeviction'
      hash-max-listpack-entries=512 hash-max-listpack-value=64 set-max-intset-entries=512 set-max-listpack-entries=128 set-max-listpack-value=64
      zset-max-listpack-entries=128 zset-max-listpack-value=64 list-max-listpack-size=-2 hll-sparse-max-bytes=3000 stream-node-max-entries=100 disk-cache=0
      disk-cache-writes-per-day=10gb disk-cache-timeout=500 save= dbfilename=dump.rdb rdb-unknown-types=refuse snapshot-memory=0 stop-writes-on-bgsave-error=yes dir=
      appendonly=no appenddirname=appendonlydir appendfsync=auto log-segment-size=67108864 log-cache-size=67108864 snapshot-dirname=snapshotdir
      auto-aof-rewrite-percentage=100 auto-aof-rewrite-min-size=67108864 log-replay-time=4000 log-keep-size=67108864 cluster-enabled=no cluster-storage=disk replicas=0
      join= replace-after=300 cluster-port=0 cluster-name=ringshard node-id= peers= cluster-join=no write-quorum=0 max-feature-level=0 cluster-tick=50
      cluster-write-timeout=5000 cluster-allow-reads-when-down=no cluster-pending-max=67108864 cluster-read-leases=yes replica-max-staleness=1000
      snapshot-send-rate=16777216 cluster-balance=yes move-rate=67108864 cluster-compare-interval=3600 cluster-redirect=auto cluster-cross-slot=refuse
      cluster-miss-when-down=no cluster-announce-ip= cluster-announce-port=0 cluster-announce-tls-port=0
      cluster-announce-hostname= cluster-announce-role=actual cluster-topology=shown availability-zone=east cluster-preferred-endpoint-type=ip leaderless-database=15
      leaderless-maxmemory=268435456 leaderless-dirname=leaderlessdir shards=2 databases=16 dispatch=auto hash-seed=0123456789abcdef0123456789abcdef restart-limit=10
      proto-max-bulk-len=536870912 proto-max-args=2147483647 client-query-buffer-limit=1073741824 client-query-buffer-total=64mb tracking-table-max-keys=1000000
      client-output-pause=1048576 client-output-buffer-limit='normal 1073741824 268435456 60 slave 268435456 67108864 60 pubsub 33554432 8388608 60'
      busy-reply-threshold=5000 script-debug-timeout=300 script-max-memory=268435456 script-max-steps=200000000 script-max-stored=134217728 search-default-scorer=BM25STD
      loglevel=notice logfile= log-format=json slowlog-log-slower-than=10000 slowlog-max-len=128 commandlog-request-larger-than=100000 commandlog-large-request-max-len=5
      commandlog-reply-larger-than=100000 commandlog-large-reply-max-len=6 latency-monitor-threshold=0 notify-keyspace-events=hSTIV latency-tracking=yes
      latency-tracking-info-percentiles='50 99 99.9' pidfile=server.pid shutdown-timeout=10 shutdown-delay=0 shutdown-on-sigint=default shutdown-on-sigterm=default
      bind-source-addr= socket-mark-id=0 max-new-connections-per-cycle=10 max-new-tls-connections-per-cycle=1 enable-module-command=no list-compress-depth=0
      stream-node-max-bytes=4096 maxmemory-samples=5 maxmemory-eviction-tenacity=10 maxmemory-clients=0 lfu-log-factor=10 lfu-decay-time=1 lazyfree-lazy-eviction=no
      lazyfree-lazy-expire=no lazyfree-lazy-server-del=no lazyfree-lazy-user-del=no lazyfree-lazy-user-flush=no active-expire-effort=1 activerehashing=yes activedefrag=no
      active-defrag-ignore-bytes=104857600 active-defrag-threshold-lower=10 active-defrag-threshold-upper=100 active-defrag-cycle-min=1 active-defrag-cycle-max=25
      active-defrag-max-scan-fields=1000 jemalloc-bg-thread=yes rdbcompression=yes rdbchecksum=yes rdb-del-sync-files=no rdb-save-incremental-fsync=yes
      sanitize-dump-payload=no appendfilename=appendonly.aof no-appendfsync-on-rewrite=no aof-load-truncated=yes aof-use-rdb-preamble=yes aof-timestamp-enabled=no
      aof-rewrite-incremental-fsync=yes replicaof= replica-serve-stale-data=yes replica-read-only=yes replica-ignore-maxmemory=yes replica-ignore-disk-write-errors=no
      replica-lazy-flush=no replica-priority=100 replica-announced=yes replica-announce-ip= replica-announce-port=0 repl-diskless-sync=yes repl-diskless-sync-delay=5
      repl-diskless-sync-max-replicas=0 repl-diskless-load=disabled repl-disable-tcp-nodelay=no repl-ping-replica-period=10 repl-timeout=60 repl-backlog-size=1048576
      repl-backlog-ttl=3600 min-replicas-to-write=0 min-replicas-max-lag=10 propagation-error-behavior=ignore cluster-config-file=nodes.conf cluster-node-timeout=15000
      cluster-replica-validity-factor=10 cluster-replica-no-failover=no cluster-migration-barrier=1 cluster-allow-replica-migration=yes cluster-require-full-coverage=yes
      cluster-allow-pubsubshard-when-down=yes cluster-link-sendbuf-limit=0 cluster-announce-human-nodename= cluster-announce-bus-port=0 tls-client-cert-file=
      tls-client-key-file= tls-client-key-file-pass= tls-replication=no tls-auth-clients-user=off tls-session-cache-size=20480 daemonize=no supervised=no
      always-show-logo=no set-proc-title=yes proc-title-template='{title} {listen-addr} {server-mode}' ignore-warnings= crash-log-enabled=yes crash-memcheck-enabled=yes
      syslog-enabled=no syslog-ident=redis syslog-facility=local0 hide-user-data-from-log=no hz=10 dynamic-hz=yes io-threads-do-reads=no server-cpulist= bio-cpulist=
      aof-rewrite-cpulist= bgsave-cpulist= disable-thp=yes oom-score-adj=no oom-score-adj-values='0 200 800' locale-collate=`,
    help: {
      serve: '--port --maxmemory --disk-cache --join --replicas --cluster-cross-slot --shutdown-delay',
      cluster: 'status wait spread drain forget add remove recover promote quorum transfer snapshot',
      'cluster drain': '--cacert --cert --key --sni --insecure --url --password --timeout --undo --replace --force',
      import: '--skip-unknown --follow --replace --no-compare',
      load: `
        --cluster --timeout -c --connections --duration -n --requests --rate --ramp --steps -P --pipeline --threads --warmup --warmup-requests --pacing --workload
        --fields --members --ratio --verify --allow-misses --keys --distribution --preload --value-size --values --ttl --slo --json --hlog --html --baseline -q --quiet
        --trace --speed --order --columns`,
      'load sweep': '--slo --html',
    },
    routes: `
      get /v1/keys match type cursor count encoding db
      post /v1/keys:batch db
      get /v1/keys:hottest count encoding
      get /v1/keys:biggest count encoding
      post /v1/commands db encoding
      get /v1/cluster
      post /v1/cluster/add
      post /v1/cluster/quorum
      post /v1/cluster/snapshot
      post /v1/cluster/promote
      post /v1/cluster/remove
      post /v1/cluster/transfer
      get /v1/keys/{key} key db encoding offset limit min max order if-match if-none-match range if-range
      head /v1/keys/{key} key db encoding offset limit min max order if-match if-none-match
      put /v1/keys/{key} key db encoding type ttl if-match if-none-match
      post /v1/keys/{key} key db encoding type ttl
      patch /v1/keys/{key} key db encoding type ttl if-match if-none-match
      delete /v1/keys/{key} key db if-match if-none-match
      post /v1/keys/{key}:increment key db
      post /v1/keys/{key}:append key db
      post /v1/keys/{key}:expire key db
      post /v1/channels/{channel} channel
      get /v1/channels/{channel} channel ticket
      get /v1/channels channel pattern ticket
      get /v1/socket ticket
      post /v1/tickets`,
    commands: `
      acl|cat acl|deluser acl|dryrun acl|genpass acl|getuser acl|list acl|load acl|log acl|save acl|setuser acl|users acl|whoami append asking auth bf.add bf.card bf.debug
      bf.exists bf.info bf.insert bf.loadchunk bf.madd bf.mexists bf.reserve bf.scandump bgrewriteaof bgsave bigkeys bitcount bitfield bitfield_ro bitop bitpos blmove
      blmovem blmpop blpop brpop bzmpop bzpopmax bzpopmin cache.blease cache.entry cache.get cache.invalidate cache.lease cache.release cache.set cache.stale cache.tags
      client|caching client|getname client|getredir client|id client|info client|kill client|list client|no-evict client|no-touch client|pause client|reply client|setinfo
      client|setname client|tracking client|trackinginfo client|unblock client|unpause cluster|count-failure-reports cluster|countkeysinslot cluster|failover
      cluster|getkeysinslot cluster|info cluster|keyslot cluster|links cluster|migration cluster|myid cluster|myshardid cluster|nodes cluster|replicas cluster|shards
      cluster|slot-stats cluster|slots command commandlog|get commandlog|len commandlog|reset command|count command|docs command|getkeys command|getkeysandflags
      command|info command|list config|get config|resetstat config|rewrite config|set copy dbsize debug decr decrby del delex delifeq delmatch digest discard dump echo eval
      eval_ro evalsha evalsha_ro exec exists expire expireat expiretime fcall fcall_ro flushall flushdb ft._definitions ft._list ft.create ft.dropindex ft.info ft.search
      function|delete function|dump function|flush function|kill function|list function|load function|restore function|stats geoadd geodist geohash geopos geosearch
      geosearchstore get getbit getdel getex getrange group|cancel group|drain group|enter group|forget group|meet group|move group|spread group|status hdel hello hexists
      hexpire hexpireat hexpiretime hget hgetall hgetdel hgetex hincrby hincrbyfloat hkeys hlen hmget hotkeys hotkeys|count hotkeys|get hotkeys|reset hotkeys|start
      hotkeys|stop hpersist hpexpire hpexpireat hpexpiretime hpttl hrandfield hscan hset hsetex hsetnx hstrlen httl hvals incr incrby incrbyfloat increx info json.arrappend
      json.arrindex json.arrinsert json.arrlen json.arrpop json.arrtrim json.clear json.debug|memory json.del json.forget json.get json.merge json.mget json.mset
      json.numincrby json.nummultby json.objkeys json.objlen json.resp json.set json.strappend json.strlen json.toggle json.type keys lastsave latency|doctor latency|graph
      latency|histogram latency|history latency|latest latency|reset lcs lindex linsert llen lmove lmovem lmpop lolwut lpop lpos lpush lpushx lrange lrem lset ltrim
      memory|curve memory|doctor memory|malloc-stats memory|purge memory|stats memory|usage mget module|list monitor move mset msetex msetnx multi object|encoding
      object|freq object|idletime object|refcount persist pexpire pexpireat pexpiretime pfadd pfcount pfdebug pfmerge pfselftest ping psubscribe psync pttl publish
      pubsub|channels pubsub|numpat pubsub|numsub pubsub|shardchannels pubsub|shardnumsub punsubscribe raft|add raft|promote raft|quorum raft|recover raft|remove
      raft|snapshot raft|status raft|transfer randomkey readonly readwrite rename renamenx replconf reset restore role rpop rpush rpushx sadd save scan scard script|debug
      script|exists script|flush script|kill script|load script|show sdiff sdiffcard sdiffstore select sentinel|ckquorum sentinel|failover sentinel|get-master-addr-by-name
      sentinel|master sentinel|masters sentinel|myid sentinel|replicas sentinel|sentinels set setbit setrange shutdown sinter sintercard sinterstore sismember slowlog|get
      slowlog|len slowlog|reset smembers smismember smove sort sort_ro spop spublish srandmember srem sscan ssubscribe strlen subscribe sunion sunioncard sunionstore
      sunsubscribe swapdb sync time touch ttl type unlink unsubscribe unwatch wait waitaof watch xack xackdel xadd xautoclaim xcfgset xclaim xdel xdelex xgroup|create
      xgroup|createconsumer xgroup|delconsumer xgroup|destroy xgroup|setid xidmprecord xinfo|consumers xinfo|groups xinfo|stream xlen xnack xpending xrange xread xreadgroup
      xrevrange xsetid xtrim zadd zcard zcount zdiff zdiffstore zincrby zinter zintercard zinterstore zlexcount zmpop zmscore zpopmax zpopmin zrandmember zrange zrangestore
      zrank zrem zremrangebylex zremrangebyrank zremrangebyscore zrevrank zscan zscore zunion zunionstore`,
    // The metrics that the manual or its example for Grafana names.
    metrics: `
      redis_blocked_clients redis_commands_duration_seconds_total redis_commands_latencies_usec_bucket redis_commands_processed_total redis_commands_total
      redis_config_maxclients redis_connected_clients redis_cpu_sys_seconds_total redis_cpu_user_seconds_total redis_db_keys redis_errors_total redis_evicted_keys_total
      redis_expired_keys_total redis_instance_info redis_keyspace_hits_total redis_keyspace_misses_total redis_memory_max_bytes redis_memory_used_bytes
      redis_memory_used_rss_bytes redis_net_input_bytes_total redis_net_output_bytes_total redis_rdb_last_bgsave_status redis_up ringshard_db_memory_max_bytes
      ringshard_db_memory_used_bytes ringshard_output_limit_disconnections_total ringshard_shard_commands_total ringshard_shards ringshard_shards_emptied_total`,
    clusterMetrics: `
      ringshard_raft_disk_full ringshard_raft_elections_total ringshard_raft_has_leader ringshard_raft_is_leader ringshard_raft_last_sync_seconds ringshard_raft_log_bytes
      ringshard_raft_log_failed ringshard_raft_mismatches_total ringshard_raft_peer_connected ringshard_raft_peer_lag_entries ringshard_raft_snapshot_failed
      ringshard_raft_write_duration_seconds_bucket ringshard_cluster_tolerated_failures`,
    groupMetrics: `
      ringshard_groups ringshard_groups_down ringshard_bins_owned ringshard_moves_running ringshard_moves_total ringshard_moved_keys_total ringshard_moved_bytes_total
      ringshard_cluster_forgotten_total ringshard_cluster_cross_slot_refusals_total`,
    diskCache: `
      used_bytes keys key_memory value_bytes hits blocking_hits written_values written_bytes write_errors reads read_bytes read_usec read_p50_usec read_p99_usec
      read_errors read_timeouts skipped_for_limit skipped_for_disk dropped_overwritten dropped_for_memory dropped_unread dropped_damaged`,
  };
}

/** Each part runs in a process of its own, three at a time. The longest begin first. */
const PARTS = {
  cacheCluster: [cacheCluster],
  storeCluster: [storeCluster],
  runners: [runners],
  growing: [growing, spread],
  peers: [peers],
  oneGroup: [oneGroup],
  server: [options, startAndStop, durability],
  load: [loadTests, traces],
  tools: [transfers, scripts, run],
  memory: [compression, diskCache],
  library: [cacheCommands, library, cacheObject, replacing, keyv, semantic, nextWithOwnClient, next, events, outage],
  client: [embedding, () => embedded(), () => embedded({ appendonly: true }), search, ranking],
  protocols: [redisClients, memcachedClients, http, upstash, tls],
  testing: [clockAndData, faults, dropIns],
};
if (part) {
  setTimeout(() => assert.fail('the part hangs'), 300e3);
  for (const step of PARTS[part]) await step();
  process.exit(0);
}
const left = Object.keys(PARTS);
async function runParts() {
  for (let name; (name = left.shift()); ) {
    const running = launch(import.meta.filename, project, name, home);
    if ((await running.ended) === 0) continue;
    console.error(`the program of 3708e44 FAILS in its part ${name}:\n${running.all}`);
    process.exitCode = 1;
  }
}
await Promise.all(range(3, runParts));
if (!process.exitCode) console.log('the program of 3708e44 works');
