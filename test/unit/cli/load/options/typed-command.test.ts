/** The command line in reports. */
import { expect, it } from 'vitest';
import { parse } from './parse.js';

it.each([
  [['redis://h', '-c', '4', '--slo', 'p99<2ms'], "redis://h -c 4 --slo 'p99<2ms'"],
  [['sweep', 'redis://h', '--key-prefix', "it's"], `sweep redis://h --key-prefix 'it'\\''s'`],
  [['redis://ada:se:c@ret@h:1/2'], "'redis://ada:***@h:1/2'"],
  [['redis://:secret@h'], "'redis://:***@h'"],
  [['http://h:80/a@b/{key}'], "'http://h:80/a@b/{key}'"],
  [['redis://h', '-a', '4', '-c', '4'], "redis://h -a '***' -c 4"],
  [['redis://h', '-qa', 'secret'], "redis://h -qa '***'"],
  [['redis://h', '-qasecreta'], "redis://h '-qa***'"],
  [['redis://h', '--password', 'secret'], "redis://h --password '***'"],
  [['redis://h', '--password=secret'], "redis://h '--password=***'"],
])('%j', (args, shown) => {
  expect(parse(args)).toMatchObject({ command: `ringshard load ${shown}` });
});
