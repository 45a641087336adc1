/** A valid query must yield the tree that it was drawn from. A damaged one must yield a plan, or an error with a position. */
import assert from 'node:assert/strict';
import { parseDefinition } from '../../../src/coordinator/search/create.js';
import type { ByteString } from '../../../src/coordinator/search/definition.js';
import { FIRST } from '../../../src/coordinator/search/inquiry.js';
import { parseQuery } from '../../../src/coordinator/search/query.js';
import { Search } from '../../../src/coordinator/search/search.js';
import { encodePlan } from '../../../src/coordinator/search/wire.js';
import { Failure } from '../../../src/rings/messages/value.js';
import { Random } from '../../support/random.js';
import { playRounds, type RoundsOptions } from '../rounds.js';
import { drawSchema } from './documents.js';
import { Queries } from './queries.js';

const QUERIES_PER_ROUND = 10;
const DAMAGES_PER_QUERY = 5;
const PIECES = [
  ...'()[]{}|-~*%@:$"\'\\;,. \0\xff',
  '=>',
  '$p0',
  '=>{',
  '=>[KNN ',
  'ismissing(',
  '1e999',
  '!=',
  'the',
  "w'",
];

function damaged(random: Random, text: ByteString): ByteString {
  const at = random.below(text.length + 1);
  const end = at + random.pick([0, 0, 1, 1, 4, text.length]);
  const piece = random.pick([random.pick(PIECES), '', text.slice(random.below(text.length))]);
  const result = text.slice(0, at) + piece.repeat(random.chance(0.02) ? 200 : 1) + text.slice(end);
  return random.chance(0.4) ? damaged(random, result.slice(0, 2000)) : result;
}

function checkOne(random: Random, source: readonly string[]): void {
  const definition = parseDefinition(source);
  const { text, query, probes, nearest, dialect, parameters } = new Queries(random, definition);
  let current = text;
  try {
    const options = { dialect, parameters, isVerbatim: false, keepsStopWords: false, textFields: undefined };
    const parsed = parseQuery(definition, text, options);
    assert.deepEqual([parsed.query, parsed.probes, parsed.nearest?.count], [query, probes, nearest?.count]);
    const rest = ['DIALECT', `${dialect}`, 'PARAMS', `${2 * parameters.size}`, ...[...parameters].flat()];
    for (let i = 0; i < DAMAGES_PER_QUERY; i++) {
      current = damaged(random, text);
      try {
        const search = new Search(definition, [current, ...rest]);
        for (const round of [search.firstRound, [FIRST] as const]) encodePlan(1, search.plan(round, 1));
      } catch (error) {
        if (!(error instanceof Failure)) throw error;
        assert(Number(/ at offset (\d+) near ./s.exec(error.text)?.[1]) <= current.length, error.text);
      }
    }
  } catch (cause) {
    throw new Error(`${source.join(' ')}\nDIALECT ${dialect}: ${JSON.stringify(current)}`, { cause });
  }
}

export function playQueries(options: RoundsOptions): Promise<number> {
  const random = new Random(options.seed);
  const player = {
    commands: 0,
    async round(): Promise<void> {
      const source = drawSchema(random, 'i');
      for (let i = 0; i < QUERIES_PER_ROUND; i++) checkOne(random, source);
      player.commands += QUERIES_PER_ROUND * (1 + DAMAGES_PER_QUERY);
    },
  };
  return playRounds(player, options);
}
