/** Random requests on a few keys, so that clients often wait for the same ones. */
import type { Random } from '../../support/random.js';
import type { Request } from './line.js';

/** With 4 shards, the first four lie on different ones. */
export const KEYS = ['d', 'a', 'k4', 'x', '{x}2'];
const SIDES = ['LEFT', 'RIGHT'];

const request = (line: string, rest: Omit<Request, 'words'> = {}): Request => ({ words: line.split(' '), ...rest });

export function blockingRequest(random: Random): Request {
  const keys = Array.from({ length: random.between(1, 3) }, () => random.pick(KEYS));
  const [from, to, side] = [random.pick(KEYS), random.pick(KEYS), random.pick(SIDES)];
  const counted = `0 ${keys.length} ${keys.join(' ')}`;
  const move = { waits: { keys: [from], type: 'list' }, feeds: to } as const;
  return random.pick([
    request(`B${side[0]}POP ${keys.join(' ')} 0`, { waits: { keys, type: 'list' } }),
    request(`BLMPOP ${counted} ${side} COUNT 2`, { waits: { keys, type: 'list' } }),
    request(`BLMOVE ${from} ${to} ${side} ${random.pick(SIDES)} 1000`, move),
    request(`BRPOPLPUSH ${from} ${to} 0`, move),
    request(`BZPOPMIN ${keys.join(' ')} 0`, { waits: { keys, type: 'zset' } }),
    request(`BZMPOP ${counted} MAX COUNT 2`, { waits: { keys, type: 'zset' } }),
  ]);
}

export function plainRequest(random: Random): Request {
  const [other, feeds] = [random.pick(KEYS), random.pick(KEYS)];
  const elements = Array.from({ length: random.between(1, 3) }, () => random.below(1000));
  const line = random.pick([
    `LPUSH ${feeds} ${elements.join(' ')}`,
    `RPUSH ${feeds} ${elements.join(' ')}`,
    `ZADD ${feeds} ${elements.map((element) => `${element} m${element}`).join(' ')}`,
    `LMOVE ${other} ${feeds} LEFT RIGHT`,
    `RENAME ${other} ${feeds}`,
    `COPY ${other} ${feeds} DB ${random.below(2)} REPLACE`,
    `MOVE ${feeds} ${random.below(2)}`,
    `${random.pick(['LPOP', 'ZPOPMAX', 'INCR'])} ${other}`,
    `${random.pick(['LRANGE', 'ZRANGE'])} ${other} 0 -1`,
    `DEL ${other} ${feeds}`,
    `DEL ${KEYS.join(' ')}`,
  ]);
  return request(line, { feeds });
}
