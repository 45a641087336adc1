/**
 * Geo commands. The model knows no cells, and its sines may differ in the last bit. So searches are sorted, stay away
 * from the poles, and have neither ANY nor STOREDIST.
 */
import type { Arg } from '../../support/resp.js';
import { isPosition, METRES, positionOf } from '../model/geo.js';
import { typeOf } from '../model/index.js';
import { membersOf } from '../model/sorted-set.js';
import type { Tools, Weighted } from './command.js';
import { keyed, keyOf, namesFor } from './elements.js';

/** Around the origin, where cells of all sizes meet, or around the antimeridian. */
function position({ random }: Tools): number[] {
  const [east, north] = [(random.word() + 0.5) / 2 ** 31 - 1, random.word() / 2 ** 31 - 1];
  return random.chance(0.7) ? [east, north] : [east - 180 * Math.sign(east), north - 66];
}

/** Members with suitable positions, and sometimes a missing one. */
function placed({ random, model }: Tools, key: string, length: number): string[] {
  const members = typeOf(model.peek(key)) === 'zset' ? membersOf(model, key) : [];
  const suitable = members.filter(([, score]) => isPosition(score) && Math.abs(positionOf(score)[1]) < 70);
  return Array.from({ length }, () => (suitable.length && random.chance(0.9) ? random.pick(suitable)[0] : 'nowhere'));
}

function additions(tools: Tools, key: string): Arg[] {
  const options = tools.random.pick([[], [], ['NX'], ['CH'], ['XX', 'CH']]);
  return [...options, ...namesFor(tools, key).flatMap((name) => [...position(tools), name])];
}

function search(tools: Tools): Arg[] {
  const { random, values } = tools;
  const key = keyOf(tools, 'zset');
  const [byMember, stores] = [random.chance(0.3), random.chance(0.3)];
  const centre = byMember ? placed(tools, key, 1) : position(tools);
  const [unit, metres] = random.pick(Object.entries(METRES));
  const length = () => random.below(random.pick([30_000, 300_000])) / metres;
  const options: Arg[] = random.chance(0.4) ? ['COUNT', values.elementCount()] : [];
  if ((options.length === 0 && !stores) || random.chance(0.5)) options.push(random.pick(['ASC', 'DESC']));
  if (!stores) options.push(...['WITHCOORD', 'WITHDIST', 'WITHHASH'].filter(() => random.chance(0.3)));
  if (random.chance(0.4)) {
    const name = `GEORADIUS${byMember ? 'BYMEMBER' : ''}${stores ? '' : random.pick(['', '_RO'])}`;
    return [name, key, ...centre, length(), unit, ...options, ...(stores ? ['STORE', values.key()] : [])];
  }
  const shape = random.chance(0.5) ? ['BYRADIUS', length()] : ['BYBOX', length(), length()];
  const head = stores ? ['GEOSEARCHSTORE', values.key()] : ['GEOSEARCH'];
  return [...head, key, byMember ? 'FROMMEMBER' : 'FROMLONLAT', ...centre, ...shape, unit, ...options];
}

export const GEO: Weighted = [
  [8, keyed('zset', ['GEOADD'], additions)],
  [2, keyed('zset', ['GEOPOS', 'GEOHASH'], (tools, key) => placed(tools, key, tools.random.below(5)))],
  [1, keyed('zset', ['GEODIST'], (tools, key) => [...placed(tools, key, 2), ...tools.random.pick([[], ['mi']])])],
  [10, search],
];
