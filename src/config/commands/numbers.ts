/**
 * The ids of engine commands, by position in this list. Log entries store these ids, so they must never change: append
 * new commands, and replace a removed one with a command that fails.
 */
export const NUMBERED: readonly string[] = `
get set getex getdel getset setnx setex psetex mget mset msetnx append strlen getrange substr setrange incr
decr incrby decrby incrbyfloat lcs setbit getbit bitcount bitpos bitop bitfield bitfield_ro del unlink
exists type touch keys scan randomkey rename renamenx copy move expire pexpire expireat pexpireat ttl pttl
expiretime pexpiretime persist dbsize flushall flushdb swapdb ping echo object|encoding object|freq
object|idletime object|refcount memory|usage mget|part array|header lcs|values bitop|values _hold _put
_release _unpin _fail _config _active-expire _victims _evict debug|object _hot _biggest mc|get mc|gat
mc|store mc|refused mc|delete mc|delta mc|touch mc|text mc|meta|get mc|meta|change mc|meta|store
mc|meta|delete mc|meta|delta mc|meta|debug mc|binary|get mc|binary|gat mc|binary|store mc|binary|refused
mc|binary|delete mc|binary|delta mc|binary|status mc|local mc|auth mc|binary|local
_begin-snapshot _end-snapshot _load _reserve dump restore _half-made _metadump _go
_encodings hset hsetnx hmset hget hmget hgetall hkeys hvals hlen hexists hstrlen hdel hgetdel hincrby
hincrbyfloat hrandfield hscan hexpire hpexpire hexpireat hpexpireat httl hpttl hexpiretime hpexpiretime
hpersist hgetex hsetex sadd srem smove sismember smismember scard smembers spop srandmember sscan sinter
sinterstore sintercard sunion sunionstore sunioncard sdiff sdiffstore sdiffcard _slot _digest _abandon
_edit
lpush rpush lpushx rpushx lpop rpop lmpop blpop brpop blmpop llen lindex lrange lpos lset linsert
lrem ltrim lmove blmove lmovem blmovem rpoplpush brpoplpush
zadd zincrby zrem zcard zscore zmscore zrank zrevrank zcount zlexcount zrange zrangestore zrevrange
zrangebyscore zrevrangebyscore zrangebylex zrevrangebylex zremrangebyrank zremrangebyscore zremrangebylex
zpopmin zpopmax bzpopmin bzpopmax zmpop bzmpop zrandmember zscan
sort sort_ro
delex digest msetex increx pfadd pfcount pfmerge pfdebug pfselftest
zunion zunionstore zinter zinterstore zintercard zdiff zdiffstore geoadd geopos geohash geodist geosearch
geosearchstore georadius georadius_ro georadiusbymember georadiusbymember_ro
xadd xlen xrange xrevrange xread xtrim xdel xdelex xsetid xreadgroup xack xackdel xnack xpending xclaim xautoclaim
xgroup|create xgroup|setid xgroup|destroy xgroup|createconsumer xgroup|delconsumer xinfo|stream xinfo|groups
xinfo|consumers
_bins _import _begin-export _export _end-export _tombstones _weigh
delifeq xcfgset xidmprecord
cache.get cache.set cache.lease cache.release cache.tags cache.invalidate cache.stale
bf.reserve bf.add bf.madd bf.insert bf.exists bf.mexists bf.info bf.card bf.debug bf.scandump bf.loadchunk
json.set json.get json.mget json.mset json.merge json.del json.forget json.clear json.type json.toggle json.numincrby
json.nummultby json.strlen json.strappend json.objkeys json.objlen json.arrappend json.arrindex json.arrinsert json.arrlen
json.arrpop json.arrtrim json.resp json.debug|memory
cache.entry _outgrew
_indexes _index-source _index-paths _search ft.search ft.info
`
  .trim()
  .split(/\s+/);

/** Like `commandId`, for a thread that has no other need for the command table. */
export function engineCommandId(name: string): number {
  const place = NUMBERED.indexOf(name);
  if (place < 0) throw new Error(`no engine command '${name}'`);
  return place + 1;
}
