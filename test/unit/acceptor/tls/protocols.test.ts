import { constants } from 'node:crypto';
import { expect, it } from 'vitest';
import { protocolsOf } from '../../../../src/acceptor/tls/protocols.js';

it.each([
  ['', 'TLSv1.2', 'TLSv1.3', 0],
  ['TLSv1.3', 'TLSv1.3', 'TLSv1.3', 0],
  [' tlsv1.2 ', 'TLSv1.2', 'TLSv1.2', 0],
  ['TLSv1.3 TLSv1.2', 'TLSv1.2', 'TLSv1.3', 0],
  ['TLSv1 TLSv1.3', 'TLSv1', 'TLSv1.3', constants.SSL_OP_NO_TLSv1_1 | constants.SSL_OP_NO_TLSv1_2],
])('reads %j', (text, minVersion, maxVersion, secureOptions) => {
  expect(protocolsOf(text)).toEqual({ minVersion, maxVersion, secureOptions });
});

it('rejects an unknown version', () => {
  expect(() => protocolsOf('TLSv1.2 SSLv3')).toThrow("tls-protocols: 'sslv3' is none of");
});
