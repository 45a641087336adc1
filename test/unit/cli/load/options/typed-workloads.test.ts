/** What the hash, leaderboard and queue workloads refuse. */
import { expect, it } from 'vitest';
import { errorOf, URL } from './parse.js';

it.each([
  ['memcached://h', 'memcached has no hash commands'],
  ['memcached+udp://h', 'memcached-udp has no hash commands'],
  ['http://h', 'http has no hash commands'],
  [`${URL} --verify`, '--verify checks only strings'],
  [`${URL} --ttl 1s`, '--ttl applies only to strings'],
  [`${URL} --fields 0`, '--fields'],
  [`${URL} --fields 17 -d 1mb`, 'give fewer --fields'],
])('refuses %s', (line, message) => {
  expect(errorOf(...line.split(' '), '--workload', 'hash')).toContain(message);
});

it.each([
  [`${URL} --fields 3`, '--fields is for --workload hash'],
  [`${URL} --workload hash --members 3`, '--members is for --workload leaderboard'],
  ['http://h --workload leaderboard', 'http has no sorted set commands'],
  ['memcached://h --workload queue', 'memcached has no list commands'],
  [`${URL} --workload queue --preload`, 'leave out --preload'],
  [`${URL} --workload queue -c 3 -T 2`, 'at least 4 --connections'],
  [`sweep ${URL} --workload queue -c 1,2,4,8`, '2 --connections in every step'],
])('refuses %s', (line, message) => {
  expect(errorOf(...line.split(' '))).toContain(message);
});
