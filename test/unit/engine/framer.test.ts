import { expect, it } from 'vitest';
import { request } from '../../support/resp.js';
import { Stack } from '../../support/stack.js';
import { cuttings, feed } from './feed.js';

const long = 'v'.repeat(5000);
/** Long enough to be an external argument. */
const longer = 'w'.repeat(40_000);

const CASES: Readonly<Record<string, readonly [input: string, output: string]>> = {
  'one request': ['*1\r\n$4\r\nPING\r\n', '+PONG\r\n'],
  'a name in any case': ['*1\r\n$4\r\npInG\r\n', '+PONG\r\n'],
  'several requests': [
    '*1\r\n$4\r\nPING\r\n*2\r\n$4\r\nECHO\r\n$2\r\nhi\r\n*1\r\n$4\r\nPING\r\n',
    '+PONG\r\n$2\r\nhi\r\n+PONG\r\n',
  ],
  'empty arguments': ['*3\r\n$3\r\nSET\r\n$0\r\n\r\n$0\r\n\r\n*2\r\n$3\r\nGET\r\n$0\r\n\r\n', '+OK\r\n$0\r\n\r\n'],
  'line ends in an argument': ['*2\r\n$4\r\nECHO\r\n$4\r\n\r\n\r\n\r\n', '$4\r\n\r\n\r\n\r\n'],
  'an argument that looks like a request': [
    '*2\r\n$4\r\nECHO\r\n$14\r\n*1\r\n$4\r\nPING\r\n\r\n',
    '$14\r\n*1\r\n$4\r\nPING\r\n\r\n',
  ],
  'requests of no words': ['*0\r\n*-1\r\n*1\r\n$4\r\nPING\r\n', '+PONG\r\n'],
  'an unknown command': [
    '*2\r\n$3\r\nNIX\r\n$1\r\na\r\n*1\r\n$4\r\nPING\r\n',
    "-ERR unknown command 'NIX', with args beginning with: 'a' \r\n+PONG\r\n",
  ],
  'too few arguments': ['*1\r\n$3\r\nGET\r\n', "-ERR wrong number of arguments for 'get' command\r\n"],
  'a key without a value': [
    '*4\r\n$4\r\nMSET\r\n$1\r\na\r\n$1\r\nb\r\n$1\r\nc\r\n',
    "-ERR wrong number of arguments for 'mset' command\r\n",
  ],
  'a long value': [
    request('SET', 'a', long).toString('latin1') + request('STRLEN', 'a').toString('latin1'),
    '+OK\r\n:5000\r\n',
  ],
  'a longer value': [
    request('SET', 'a', longer).toString('latin1') + request('GETRANGE', 'a', 39998, -1).toString('latin1'),
    '+OK\r\n$2\r\nww\r\n',
  ],

  'a line': ['PING\r\n', '+PONG\r\n'],
  'a line without CR': ['PING\n', '+PONG\r\n'],
  'empty lines': ['\r\n\n\r\nPING\r\n', '+PONG\r\n'],
  'spaces in a line': ['  ECHO \t x  \r\n', '$1\r\nx\r\n'],
  'a line with quotes': ['ECHO "a b"\r\nECHO \'c d\'\r\n', '$3\r\na b\r\n$3\r\nc d\r\n'],
  'escapes in quotes': ['ECHO "\\x41\\n\\r\\t\\a\\b\\"\\q"\r\n', '$8\r\nA\n\r\t\x07\b"q\r\n'],
  'an escaped quote': ["ECHO 'a\\'b\\n'\r\n", "$5\r\na'b\\n\r\n"],
  'an empty word': ['ECHO ""\r\n', '$0\r\n\r\n'],
  'lines and requests': ['PING\r\n*1\r\n$4\r\nPING\r\nECHO a\r\n', '+PONG\r\n+PONG\r\n$1\r\na\r\n'],
};

it.each(Object.entries(CASES))('%s, split at any byte', async (_, [input, output]) => {
  const stack = new Stack();
  for (const pieces of cuttings(Buffer.from(input, 'latin1'))) {
    expect(await feed(stack, pieces)).toEqual({ output, ended: false });
  }
});

it('frames requests for several shards', async () => {
  const stack = new Stack({ shards: 4 });
  const [input] = CASES['a longer value'] as readonly [string, string];
  const all = Buffer.from(`MSET a 1 b 2 c 3 d 4\r\nMGET a b c d\r\n${input}DEL a b c d\r\n`, 'latin1');
  const output = '+OK\r\n*4\r\n$1\r\n1\r\n$1\r\n2\r\n$1\r\n3\r\n$1\r\n4\r\n+OK\r\n$2\r\nww\r\n:4\r\n';
  for (const pieces of cuttings(all)) expect(await feed(stack, pieces)).toEqual({ output, ended: false });
});

it('frames arguments of every short length, also across the end of a batch frame', async () => {
  const stack = new Stack();
  const elements = Array.from({ length: 1000 }, (_, i) => `${i}`.padEnd(102, 'x').slice(0, (i % 101) + 1));
  // A request of up to a read's length is parsed in one go.
  for (const count of [1, 99, 101, 1000]) {
    const some = elements.slice(0, count);
    const input = Buffer.concat([request('RPUSH', 'a', ...some), request('LPOP', 'a', count)]);
    expect(await feed(stack, [input])).toEqual({ output: `:${count}\r\n${request(...some)}`, ended: false });
  }
  const short = elements.map((element) => element.slice(0, 99));
  expect(await stack.ask('RPUSH', 'a', ...short)).toBe(':1000\r\n');
  expect(await stack.ask('LPOP', 'a', 1000)).toBe(`${request(...short)}`);
});

it('replies integers of every length', async () => {
  const stack = new Stack();
  const around = Array.from({ length: 11 }, (_, digits) => [-1, 0, 1].map((step) => 10 ** digits + step));
  const spread = Array.from({ length: 10_000 }, (_, i) => i * 10_000 + ((i * 7919) % 10_000));
  const numbers = [...around.flat(), ...spread, -1, -12_345];
  const replies = await stack.askAll(...numbers.map((n, i) => ['INCRBY', 'n', n - (numbers[i - 1] ?? 0)]));
  expect(replies).toEqual(numbers.map((n) => `:${n}\r\n`));
});

it('accepts as many arguments as Redis', async () => {
  const begun = Buffer.from('*2147483647\r\n$6\r\nEXISTS\r\n$1\r\na\r\n');
  expect(await feed(new Stack(), [begun])).toEqual({ output: '', ended: false });
});
