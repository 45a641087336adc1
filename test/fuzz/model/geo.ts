/** Geo commands. A search measures the distance to every member. The generator sends only valid syntax. */
import { textsOf } from './elements.js';
import { array, bulk, error, integer } from './reply.js';
import type { Rule, Rules } from './rule.js';
import { membersOf, putMembers, type Scored, scoreReply } from './sorted-set.js';
import { storeMembers } from './sorted-set-algebra.js';
import type { Model } from './state.js';

type Position = readonly [longitude: number, latitude: number];

export const METRES: Readonly<Record<string, number>> = { m: 1, km: 1000, ft: 0.3048, mi: 1609.34 };
const LATITUDE_LIMIT = 85.05112878;
const CELLS = 2 ** 26;

export function scoreOf([longitude, latitude]: Position, latitudeLimit = LATITUDE_LIMIT): number {
  // Binary digits that are read in base 4 take every other bit.
  const spread = (degrees: number, limit: number) =>
    Number.parseInt(Math.floor(((degrees + limit) / (2 * limit)) * CELLS).toString(2), 4);
  return 2 * spread(longitude, 180) + spread(latitude, latitudeLimit);
}

export function isPosition(score: number): boolean {
  return score >= 0 && score < CELLS ** 2;
}

export function positionOf(score: number): Position {
  const middle = (bits: number, limit: number) => {
    let index = 0;
    for (let bit = 1; bit < CELLS; bit *= 2) index += (Math.floor(bits / bit / bit) % 2) * bit;
    const line = (i: number) => (i / CELLS) * (2 * limit) - limit;
    return (line(index) + line(index + 1)) / 2;
  };
  return [middle(score / 2, 180), middle(score, LATITUDE_LIMIT)];
}

export function metresBetween(from: Position, to: Position): number {
  const [x1 = 0, y1 = 0, x2 = 0, y2 = 0] = [...from, ...to].map((degrees) => degrees * (Math.PI / 180));
  const [u, v] = [Math.sin((y2 - y1) / 2), Math.sin((x2 - x1) / 2)];
  const angle = v === 0 ? Math.abs(y2 - y1) : 2 * Math.asin(Math.sqrt(u * u + Math.cos(y1) * Math.cos(y2) * v * v));
  return 6372797.560856 * angle;
}

function positionsOf(model: Model, [key = '', ...members]: readonly string[]): (Position | undefined)[] {
  const scores = new Map(membersOf(model, key));
  return members.map((member) => (scores.has(member) ? positionOf(scores.get(member) as number) : undefined));
}

function positionReply(model: Model, position: Position | undefined): Buffer {
  if (position !== undefined) return array(position.map((degrees) => scoreReply(model, degrees)));
  return model.protocol === 3 ? model.nil : Buffer.from('*-1\r\n');
}

function geohashOf(position: Position): string {
  const digits = (BigInt(scoreOf(position, 90)) >> 2n).toString(32).padStart(10, '0');
  return `${digits}0`.replace(/./g, (digit) => '0123456789bcdefghjkmnpqrstuvwxyz'.charAt(Number.parseInt(digit, 32)));
}

function geoadd(model: Model, [key = '', ...words]: readonly string[]): Buffer {
  const options = words.splice(0, words.length % 3);
  const scores = new Map(membersOf(model, key));
  let counted = 0;
  for (let i = 0; i < words.length; i += 3) {
    const [member, score] = [words[i + 2] as string, scoreOf([Number(words[i]), Number(words[i + 1])])];
    if (options.includes(scores.has(member) ? 'NX' : 'XX')) continue;
    if (options.includes('CH') ? scores.get(member) !== score : !scores.has(member)) counted++;
    scores.set(member, score);
  }
  putMembers(model, key, scores);
  return integer(counted);
}

/** The words are those of GEOSEARCH, with the centre and the shape first, and perhaps `STORE key` last. */
function search(model: Model, [key = '', ...words]: readonly string[]): Buffer {
  const members = membersOf(model, key).filter(([, score]) => isPosition(score));
  const number = () => Number(words.shift());
  const centre: Position | undefined =
    words.shift() === 'FROMLONLAT' ? [number(), number()] : positionsOf(model, [key, ...words.splice(0, 1)])[0];
  if (centre === undefined && model.peek(key)) return error('ERR could not decode requested zset member');
  const [width = 0, height] = words.shift() === 'BYBOX' ? [number(), number()] : [number()];
  const unit = METRES[words.shift() as string] as number;
  const [x, y] = centre ?? [0, 0];
  const isInside = (at: Position) =>
    height === undefined
      ? metresBetween([x, y], at) <= width * unit
      : 2 * metresBetween([x, at[1]], at) <= width * unit && 2 * metresBetween([at[0], y], at) <= height * unit;
  const found = members
    .filter(([, score]) => isInside(positionOf(score)))
    .map(([member, score]) => ({ member, score, metres: metresBetween([x, y], positionOf(score)) }))
    .sort((a, b) => (a.metres - b.metres) * (words.includes('DESC') ? -1 : 1))
    .slice(0, words.includes('COUNT') ? Number(words[words.indexOf('COUNT') + 1]) : undefined);
  const scored = found.map(({ member, score }): Scored => [member, score]);
  if (words.at(-2) === 'STORE') return storeMembers(model, words.at(-1) as string, scored);
  return array(
    found.map(({ member, score, metres }) => {
      const details: Buffer[] = [];
      if (words.includes('WITHDIST')) details.push(distanceReply(metres / unit));
      if (words.includes('WITHHASH')) details.push(integer(Math.floor(score)));
      if (words.includes('WITHCOORD')) details.push(positionReply(model, positionOf(score)));
      return details.length === 0 ? bulk(member) : array([bulk(member), ...details]);
    }),
  );
}

/** Redis rounds the product, and ties to even. So does adding 2^52. */
function distanceReply(distance: number): Buffer {
  return bulk(((distance * 1e4 + 2 ** 52 - 2 ** 52) / 1e4).toFixed(4));
}

function onTexts(rule: (model: Model, words: string[]) => Buffer): Rule {
  return (model, args) => rule(model, textsOf(args));
}

function radius(from: string, operands: number): Rule {
  return onTexts((model, [key = '', ...rest]) =>
    search(model, [key, from, ...rest.slice(0, operands), 'BYRADIUS', ...rest.slice(operands)]),
  );
}

export const GEO: Rules = {
  geoadd: onTexts(geoadd),
  geopos: onTexts((model, words) => array(positionsOf(model, words).map((at) => positionReply(model, at)))),
  geohash: onTexts((model, words) =>
    array(positionsOf(model, words).map((at) => (at ? bulk(geohashOf(at)) : model.nil))),
  ),
  geodist: onTexts((model, words) => {
    const [from, to] = positionsOf(model, words.slice(0, 3));
    return from && to ? distanceReply(metresBetween(from, to) / (METRES[words[3] ?? 'm'] as number)) : model.nil;
  }),
  geosearch: onTexts(search),
  geosearchstore: onTexts((model, [destination = '', ...rest]) => search(model, [...rest, 'STORE', destination])),
  georadius: radius('FROMLONLAT', 2),
  georadius_ro: radius('FROMLONLAT', 2),
  georadiusbymember: radius('FROMMEMBER', 1),
  georadiusbymember_ro: radius('FROMMEMBER', 1),
};
