/** Random HTTP requests: usual ones, and ones at and beyond the edge of what is plain. */
import { requestText } from '../../support/http/wire.js';
import type { Random } from '../../support/random.js';

export const PASSWORD = 'secret';
export const LOGIN = `Authorization: Bearer ${PASSWORD}`;
const KEYS = ['a', 'a', 'b', 'b', 'a/../%ff', '', 'hash', 'long', 'a?db=1'];
const HARMLESS = ['User-Agent: a b/1', 'X-Empty: ', 'connection: Keep-Alive', 'Origin: http://app.example'];
const CHOICES = [
  ...['Accept: application/json', 'Accept: image/png', 'Range: bytes=1-3', 'Range: bytes=99999-', 'If-None-Match: *'],
  ...['If-Match: "x"', 'Origin: http://other.example', 'Upstash-Encoding: base64', 'Host: twice', 'X-Odd:\té '],
];
const LOGINS = ['X-None: 1', 'Authorization: Bearer wrong', `Authorization: Basic ${btoa('reader:word')}`];
/** A body that a parser with another idea of its length would run. */
const SMUGGLED = requestText('DELETE /v1/keys/hash', [LOGIN]);

/** A request after which the connection stays open. One with a body is not refused before that has been read. */
export function usualRequest(random: Random, isUpstash: boolean): string {
  const lines = HARMLESS.filter(() => random.chance(0.2));
  const key = random.pick(KEYS);
  if (random.chance(0.35)) {
    const noise = random.bytes(random.pick([0, 1, 70, 70, 5000, 40_000])).toString('latin1');
    const body = random.pick([noise, noise, SMUGGLED, '["incr","b"]', '[["get","a"],["get","long"]]']);
    const start = isUpstash ? `POST /${random.pick(['', 'pipeline', 'multi-exec', 'set/a'])}` : `PUT /v1/keys/${key}`;
    return requestText(start, [LOGIN, ...lines], body);
  }
  if (random.chance(0.3)) lines.push(random.pick(CHOICES));
  lines.push(random.chance(0.8) ? LOGIN : random.pick(LOGINS));
  const target = (isUpstash ? '/get/' : '/v1/keys/') + (random.chance(0.1) ? random.pick(['%zz', 'a?x=1']) : key);
  const text = requestText(`${random.chance(0.8) ? 'GET' : 'DELETE'} ${target}`, lines);
  return random.chance(0.05) ? text.replace('localhost', 'other.example') : text;
}

const ODD_LINES = [
  ...['0', '+0', '00', '-1', '0, 0', '0x0', '0e0', ''].map((length) => `Content-Length: ${length}`),
  ...['close', 'close, TE', 'upgrade\r\nUpgrade: h2c', 'Upgrade, HTTP2-Settings\r\nUpgrade: h2c', ''].map(
    (value) => `Connection: ${value}`,
  ),
  ...['Transfer-Encoding: chunked', 'Transfer-Encoding : chunked', 'Proxy-Connection: close', 'Expect: more'],
  ...['A: b\r\n c', 'A: b\nB: c', 'A: b\rB: c', 'A: \0', ': a', 'A', '__proto__: a', 'Set-Cookie: a'],
  `Long: ${'x'.repeat(3000)}`,
  Array.from({ length: 110 }, (_, i) => `H${i}: a`).join('\r\n'),
];
const ODD_STARTS = ['HTTP/1.0', 'HTTP/1.0\r\nConnection: keep-alive', 'HTTP/1.2', 'http/1.1', ' HTTP/1.1', 'HTTP/1.1 '];

export function withOddHead(random: Random, text: string): string {
  if (random.chance(0.05)) return text.replace('Host: ', 'Most: ');
  return text.replace('HTTP/1.1', random.chance(0.3) ? random.pick(ODD_STARTS) : `$&\r\n${random.pick(ODD_LINES)}`);
}

/** Inserts, replaces or removes a byte of the head. */
export function mutated(random: Random, text: string): string {
  const at = random.below(text.indexOf('\r\n\r\n') + 4);
  const byte = random.chance(0.5) ? random.pick([...'\r\n\t :0,', '']) : String.fromCharCode(random.below(256));
  return text.slice(0, at) + byte + text.slice(at + random.below(2));
}
