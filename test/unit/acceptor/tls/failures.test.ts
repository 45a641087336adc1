import { describe, expect, it } from 'vitest';
import { reasonOf, TlsFailures } from '../../../../src/acceptor/tls/failures.js';
import { Logger } from '../../../../src/base/logger/index.js';

function started() {
  const lines: string[] = [];
  const clock = { time: 1_000_000 };
  const log = new Logger({ write: (line) => lines.push(line.trimEnd()) });
  return { failures: new TlsFailures(log, () => clock.time), lines, clock };
}

describe('failed handshakes', () => {
  it('are all counted, but logged once per reason in ten seconds', () => {
    const { failures, lines, clock } = started();
    for (let i = 0; i < 5; i++) failures.note('plain', '10.0.0.1', 'wrong version number');
    failures.note('timeout', undefined);
    expect(failures.count('plain')).toBe(5);
    expect(failures.total).toBe(6);
    expect(lines).toHaveLength(2);
    expect(lines[0]).toContain('a client was turned away: it does not speak TLS');
    expect(lines[0]).toContain('action="turn on TLS in the client');
    expect(lines[0]).toContain('10.0.0.1');
    clock.time += 10_000;
    failures.note('plain', '10.0.0.2');
    expect(lines).toHaveLength(3);
    expect(lines[2]).toMatch(/more like this.?=4/);
  });

  it('are not logged for a client that only connects and leaves', () => {
    const { failures, lines } = started();
    failures.note('gone', '10.0.0.1');
    expect(failures.count('gone')).toBe(1);
    expect(lines).toEqual([]);
  });
});

it.each([
  ['ECONNRESET', 'read ECONNRESET', 'gone'],
  ['ERR_SSL_WRONG_VERSION_NUMBER', 'wrong version number', 'plain'],
  ['ERR_SSL_HTTP_REQUEST', 'http request', 'plain'],
  ['ERR_SSL_UNSUPPORTED_PROTOCOL', 'unsupported protocol', 'version'],
  ['ERR_SSL_NO_SHARED_CIPHER', 'no shared cipher', 'version'],
  ['ERR_SSL_TLSV1_ALERT_UNKNOWN_CA', 'tlsv1 alert unknown ca', 'refused'],
  ['ERR_SSL_SSLV3_ALERT_CERTIFICATE_EXPIRED', 'sslv3 alert certificate expired', 'refused'],
  ['ERR_SSL_DIGEST_CHECK_FAILED', 'digest check failed', 'other'],
])('classifies %s (%s) as %s', (code, message, reason) => {
  expect(reasonOf(Object.assign(new Error(message), { code }))).toBe(reason);
});
