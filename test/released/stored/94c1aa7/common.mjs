// For check.mjs: the nodes of each data directory, and the listing of all that a server holds.
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { memcached, withClient } from '../0f55244/common.mjs';
import { contentsOf as keysOf } from '../261ea48/common.mjs';

import { differences as exactDifferences } from '../0f55244/common.mjs';
export { Client, Fatal, memcached, sha1, start, until, withClient } from '../0f55244/common.mjs';
export { cli, range, urlOf } from '../261ea48/common.mjs';

const LOG = '--log-segment-size 1mb --log-keep-size 0 --cluster-write-timeout 30000';
const SECRET = '--cluster-secret not-a-secret-but-test-data';
const single = (port, flags) => [{ dir: '.', port, memcached: port + 1, flags }];
const nodes = (ports, peers, others) =>
  ports.map((port, i) => ({ dir: 'abc'[i], port, memcached: others[i], flags: `--node-id ${'abc'[i]} --cluster-port ${peers + i} --shards ${[2, 1, 3][i]} ${LOG} ${SECRET}` }));

/** The archive's directories, on ports that the earlier releases leave free. The node of a backup or export is the empty server that gets it. */
export const LAYOUTS = {
  log: single(27206, `--appendonly yes --shards 4 ${LOG}`),
  raised: single(27206, `--appendonly yes --shards 2 ${LOG}`),
  snapshot: single(27206, `--appendonly yes --appendfsync always --shards 4 ${LOG}`),
  rdb: single(27208, '--shards 4'),
  cluster: nodes([27256, 27257, 27258], 27262, [27219, 27239, 27244]),
  groups: nodes([27223, 27224], 27228, [27249, 27259]),
  backup: single(27208, '--shards 3'),
  'backup-groups': single(27208, `--appendonly yes --shards 1 ${LOG}`),
  export: single(27208, '--shards 2'),
};

export const latin1 = (textOrBytes) => Buffer.from(textOrBytes).toString('latin1');
export const floats = (numbers) => latin1(Float32Array.from(numbers).buffer);

/** A leader has run it, and so a log has its source. */
export const SCRIPT = "return redis.call('RPUSH', KEYS[1], math.random(1000000) .. ' ' .. redis.call('TIME')[2])";

/** The name of an index is in UTF-8, or is no text at all. Each search depends on a part of its definition. */
export const [BOOKS, DOCS, ANY] = [latin1('bücher'), 'docs', 'any\xff'];
const SEARCHES = {
  [BOOKS]: ['*', 'run', 'the', 'of', '@blurb:dog', '@blurb:dogs', '@genre:{science fiction}', '@genre:{""}', '@isbn:{Ab}', 'ismissing(@genre)', '@year:[1970 (1980]', '@shop:[13.4 52.5 10 km]', '@note:hidden'],
  [DOCS]: ['@tag:{b}', '@on:{true}', '*=>[KNN 9 @COSINE $q]', '*=>[KNN 9 @L2 $q]', '*=>[KNN 9 @IP $q]'],
  [ANY]: ['@mark:{x}', '@v:[VECTOR_RANGE 2 $q]'],
};

/** The project's own library, on a client whose strings are bytes. */
export function librariesOf(project, c) {
  const { createCache, createSemanticCache } = createRequire(join(project, 'package.json'))('ringshard/cache');
  const decode = (reply) => (Array.isArray(reply) ? reply.map(decode) : typeof reply === 'string' ? Buffer.from(reply, 'latin1').toString() : reply);
  const client = { call: (...words) => c.call(...words.map((word) => latin1(Buffer.isBuffer(word) ? word : String(word)))).then(decode) };
  const options = { timeout: '60s', onError() {} };
  return { cache: createCache(client, options), answers: createSemanticCache(client, { ...options, name: 'support', dimensions: 3, distance: 0.05 }) };
}

/** All that a node serves, by name: `3 key` for a key of database 3, `cas key`, `index name` and `search name query`. */
export async function contentsOf(node) {
  const all = await keysOf(node);
  await withClient(node.port, async (c) => {
    for (const [name, entry] of Object.entries(all)) {
      const [, db, key] = /^(\d+) (.*)$/s.exec(name);
      if (db === '0' && key.includes('mc:')) all[`cas ${key}`] = (await memcached(node.memcached, [`mg ${key} c`]))[0];
      if (db !== '0' || entry.type !== 'string' || entry.value === null) continue;
      const [, flags, stalePeriod, isMarked] = await c.call('CACHE.ENTRY', key);
      if (flags + stalePeriod + isMarked !== 0) entry.entry = [flags, stalePeriod, isMarked];
    }
    for (const [name, ...definition] of await c.call('FT._DEFINITIONS')) {
      const info = await c.call('FT.INFO', name);
      const count = (field) => Number(info[info.indexOf(field) + 1]);
      all[`index ${name}`] = { definition: definition.join(' '), documents: count('num_docs'), failures: count('hash_indexing_failures') };
      for (const query of SEARCHES[name] ?? [])
        all[`search ${name} ${query}`] = (await c.call('FT.SEARCH', name, query, 'PARAMS', 2, 'q', floats([1, 0]), 'NOCONTENT', 'LIMIT', 0, 99, 'DIALECT', 2)).join(' ');
    }
  });
  return all;
}

/** That release ranked text by counting words, which orders the documents of this search otherwise than BM25 does. */
const RERANKED = `search ${BOOKS} run`;
const unranked = (all) => (RERANKED in all ? { ...all, [RERANKED]: all[RERANKED].split(' ').sort() } : all);
export const differences = (expected, found) => exactDifferences(unranked(expected), unranked(found));
