/** What `--workload hash` refuses. */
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

it('refuses --fields with another workload', () => {
  expect(errorOf(URL, '--fields', '3')).toContain('--fields is for --workload hash');
});
