/** Command arity: the argument counts that Redis 7.0 accepts without "wrong number of arguments". */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { useEmbeddedServer } from '../support/embedded-server.js';
import { plain, request } from '../support/raw-client.js';

/** An argument count (`1-2`: one or two, `1+`: one or more), then the commands and subcommands that accept it. */
const TAKEN = [
  [
    '0',
    `
    acl help, acl list, acl load, acl save, acl users, acl whoami, asking, bgrewriteaof, client getname, client
    getredir, client help, client id, client info, client trackinginfo, client unpause, cluster bumpepoch,
    cluster flushslots, cluster help, cluster info, cluster links, cluster myid, cluster nodes, cluster
    saveconfig, cluster shards, cluster slots, command count, command help, config help, config resetstat,
    config rewrite, dbsize, function dump, function help, function stats, lastsave, latency doctor, latency
    help, latency latest, memory doctor, memory help, memory malloc-stats, memory purge, memory stats, module
    help, module list, object help, pubsub help, pubsub numpat, randomkey, readonly, readwrite, role, slowlog
    help, slowlog len, slowlog reset, time`,
  ],
  [
    '0+',
    `
    client list, cluster failover, cluster reset, command, command docs, command info, command list, flushall,
    flushdb, function list, info, latency histogram, latency reset, lolwut, pubsub numsub, pubsub shardnumsub`,
  ],
  [
    '0-1',
    `
    acl cat, acl genpass, acl log, function flush, ping, pubsub channels, pubsub shardchannels, slowlog get`,
  ],
  [
    '1',
    `
    acl getuser, client caching, client no-evict, client reply, client setname, cluster count-failure-reports,
    cluster countkeysinslot, cluster forget, cluster keyslot, cluster replicas, cluster replicate, cluster
    set-config-epoch, cluster slaves, decr, dump, echo, expiretime, get, getdel, incr, keys, latency graph,
    latency history, object encoding, object freq, object idletime, object refcount, persist, pexpiretime, pttl,
    select, strlen, ttl, type`,
  ],
  [
    '1+',
    `
    acl deluser, acl setuser, auth, bitcount, bitfield, bitfield_ro, client kill, client tracking, cluster
    addslots, cluster delslots, config get, del, exists, getex, memory usage, mget, pfadd, pfcount, pfmerge, scan,
    touch, unlink`,
  ],
  [
    '1-2',
    `
    client pause, client unblock`,
  ],
  [
    '2',
    `
    append, cluster getkeysinslot, decrby, getbit, getset, incrby, incrbyfloat, move, pfdebug, publish, rename,
    renamenx, setnx, spublish, swapdb, wait`,
  ],
  [
    '2+',
    `
    acl dryrun, bitpos, cluster addslotsrange, cluster delslotsrange, cluster meet, cluster setslot, command
    getkeys, command getkeysandflags, config set, copy, expire, expireat, lcs, pexpire, pexpireat,
    set`,
  ],
  [
    '3',
    `
    getrange, psetex, setbit, setex, setrange, substr`,
  ],
  [
    '3+',
    `
    bitop, restore`,
  ],
  // Hashes and sets; the commands that are newer than Redis 7.0 as in 8.8.
  ['1', 'hgetall, hkeys, hlen, hvals, scard, smembers'],
  ['1+', 'hrandfield, sdiff, sinter, spop, srandmember, sunion'],
  ['2', 'hexists, hget, hstrlen, sismember'],
  [
    '2+',
    'hdel, hmget, hscan, sadd, sdiffcard, sdiffstore, sintercard, sinterstore, smismember, srem, sscan, sunioncard, sunionstore',
  ],
  ['3', 'hincrby, hincrbyfloat, hsetnx, smove'],
  ['4+', 'hexpiretime, hgetdel, hgetex, hpersist, hpexpiretime, hpttl, httl'],
  ['5+', 'hexpire, hexpireat, hpexpire, hpexpireat, hsetex'],
  // Streams.
  ['0', 'xgroup help, xinfo help'],
  ['1', 'xinfo groups, xlen'],
  ['2', 'xgroup destroy, xinfo consumers'],
  ['2+', 'xdel, xpending, xsetid'],
  ['3', 'xgroup createconsumer, xgroup delconsumer'],
  ['3+', 'xack, xrange, xread, xrevrange, xtrim'],
  ['4+', 'xdelex'],
  ['1+', 'xcfgset'],
  ['4', 'xidmprecord'],
  ['5+', 'xackdel, xautoclaim, xclaim'],
  ['6+', 'xnack, xreadgroup'],
  // As in Valkey 9.1.
  ['1', 'commandlog len, commandlog reset, script show'],
  ['2', 'commandlog get, delifeq'],
  // Lists and SORT.
  ['1', 'llen'],
  ['1-2', 'lpop, rpop'],
  ['1+', 'sort, sort_ro'],
  ['2', 'lindex, rpoplpush'],
  ['2+', 'blpop, brpop, lpos, lpush, lpushx, rpush, rpushx'],
  ['3', 'brpoplpush, lrange, lrem, lset, ltrim'],
  ['3+', 'lmpop'],
  ['4', 'linsert, lmove'],
  ['4+', 'blmpop, lmovem'],
  ['5', 'blmove'],
  ['5+', 'blmovem'],
  // Sorted-set algebra and geo.
  ['1+', 'geohash, geopos'],
  ['2+', 'zdiff, zinter, zintercard, zunion'],
  ['3+', 'geodist, zdiffstore, zinterstore, zunionstore'],
  ['4+', 'geoadd, georadiusbymember, georadiusbymember_ro'],
  ['5+', 'georadius, georadius_ro'],
  // Bloom filters.
  ['1', 'bf.card, bf.debug'],
  ['1-2', 'bf.info'],
  ['2', 'bf.add, bf.exists, bf.scandump'],
  ['2+', 'bf.madd, bf.mexists'],
  ['3', 'bf.loadchunk'],
  // JSON documents. Surplus arguments get a syntax error.
  ['1+', 'json.get, json.del, json.forget, json.clear, json.type, json.resp'],
  ['1+', 'json.strlen, json.objkeys, json.objlen, json.arrlen, json.arrpop'],
  ['2', 'json.toggle'],
  ['2+', 'json.mget, json.strappend'],
  ['3', 'json.mset, json.numincrby, json.nummultby'],
  ['3+', 'json.set, json.merge, json.arrappend, json.arrindex'],
  ['4', 'json.arrtrim'],
  ['4+', 'json.arrinsert'],
] as const;
/** Enough: every command that accepts five arguments also accepts more. */
const MOST = 5;

/** Some of the commands save. */
const dir = mkdtempSync(join(tmpdir(), 'ringshard-arity-'));
// These hooks run in reverse order, so the server has stopped writing by then.
afterAll(() => rmSync(dir, { recursive: true, force: true }));
const { open } = useEmbeddedServer({ dir });

function isTaken(range: string, count: number): boolean {
  const [, least, , most] = /^(\d)(\+|-(\d))?$/.exec(range) ?? [];
  return count >= Number(least) && (range.endsWith('+') || count <= Number(most ?? least));
}

it('matches the arity of Redis', async () => {
  const client = await open();
  const cases = TAKEN.flatMap(([range, names]) =>
    names.split(',').flatMap((name) =>
      Array.from({ length: MOST + 1 }, (_, count) => ({
        words: [...name.trim().split(/\s+/), ...new Array<string>(count).fill('x')],
        taken: isTaken(range, count),
      })),
    ),
  );
  client.send(Buffer.concat(cases.map(({ words }) => request(...words))));
  const replies = await client.replies(cases.length);
  const answered = cases.map(({ words }, i) => {
    const taken = !/wrong number of arguments/.test(String(plain(replies[i])));
    return { words, taken };
  });
  expect(answered.filter(({ taken }, i) => taken !== cases[i]?.taken)).toEqual([]);
});
