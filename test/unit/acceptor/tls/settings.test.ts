import { createPrivateKey } from 'node:crypto';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readTlsSettings } from '../../../../src/acceptor/tls/settings.js';
import { type ConfigOptions, configOf } from '../../../../src/config/index.js';
import { makeAuthority, writeFiles } from '../../../support/certificates.js';

let files: ReturnType<typeof writeFiles>;

beforeAll(async () => {
  const authority = await makeAuthority();
  const [own, other] = await Promise.all([authority.issue('own'), authority.issue('other')]);
  const locked = createPrivateKey(own.key).export({
    type: 'pkcs8',
    format: 'pem',
    cipher: 'aes-256-cbc',
    passphrase: '1234',
  }) as string;
  files = writeFiles({
    'ca.crt': authority.cert,
    'own.crt': own.cert,
    'own.key': own.key,
    'other.key': other.key,
    'locked.key': locked,
    nonsense: 'nonsense',
  });
  mkdirSync(join(files.folder, 'many'));
  mkdirSync(join(files.folder, 'none'));
  writeFileSync(join(files.folder, 'many', 'a.pem'), authority.cert);
  writeFileSync(join(files.folder, 'many', 'README'), 'nothing of interest');
});
afterAll(() => rmSync(files.folder, { recursive: true }));

/** Reads the settings, resolving file names in the test's folder. */
function read(given: ConfigOptions = {}) {
  const options = { tlsCertFile: 'own.crt', tlsKeyFile: 'own.key', tlsCaCertFile: 'ca.crt', ...given };
  const withPaths = Object.entries(options).map(([name, value]) => [
    name,
    /(File|Dir)$/.test(name) && value !== '' ? files.path(String(value)) : value,
  ]);
  return readTlsSettings(configOf(Object.fromEntries(withPaths)).config);
}

describe('settings', () => {
  it('come from the files and the options', () => {
    const { options, authClients, expires } = read({ tlsProtocols: 'TLSv1.3', tlsCiphers: 'AES128-SHA256' });
    expect(options).toMatchObject({ minVersion: 'TLSv1.3', requestCert: true, rejectUnauthorized: false });
    expect(options.ciphers).toMatch(/^TLS_\w+(:TLS_\w+)*:AES128-SHA256$/);
    expect(authClients).toBe('yes');
    expect(expires).toBeGreaterThan(Date.now());
  });

  it('request no client certificate if none is needed', () => {
    const { options } = read({ tlsAuthClients: 'no', tlsCaCertFile: '' });
    expect(options.requestCert).toBe(false);
    expect(options.ca).toBeUndefined();
  });

  it('load CA certificates from a folder', () => {
    expect(read({ tlsCaCertFile: '', tlsCaCertDir: 'many' }).options.ca).toHaveLength(1);
  });

  it('decrypt a key with its password', () => {
    expect(read({ tlsKeyFile: 'locked.key', tlsKeyFilePass: '1234' }).options.passphrase).toBe('1234');
  });
});

describe('an invalid configuration gives a one-line error:', () => {
  const cases: readonly [string, ConfigOptions, RegExp][] = [
    ['no certificate', { tlsCertFile: '' }, /^no tls-cert-file configured$/],
    ['no key', { tlsKeyFile: '' }, /^no tls-key-file configured$/],
    ['a missing file', { tlsCertFile: 'missing' }, /^can't read tls-cert-file '.*missing': no such file or directory$/],
    ['no certificate in the file', { tlsCertFile: 'nonsense' }, /holds no certificate that can be read$/],
    ['no key in the file', { tlsKeyFile: 'nonsense' }, /holds no private key that can be read$/],
    ['a locked key', { tlsKeyFile: 'locked.key' }, /can be read with this tls-key-file-pass$/],
    ['a wrong password', { tlsKeyFile: 'locked.key', tlsKeyFilePass: 'x' }, /can be read with this tls-key-file-pass$/],
    ["somebody else's key", { tlsKeyFile: 'other.key' }, /does not belong to the certificate in '.*own.crt'$/],
    ['no authority', { tlsCaCertFile: '' }, /^tls-auth-clients yes needs tls-ca-cert-file or tls-ca-cert-dir$/],
    ['no authority in the file', { tlsCaCertFile: 'nonsense' }, /tls-ca-cert-file '.*' holds no certificate$/],
    ['an empty folder', { tlsCaCertFile: '', tlsCaCertDir: 'none' }, /^no certificates in tls-ca-cert-dir '.*none'$/],
    ['no folder', { tlsCaCertDir: 'own.crt' }, /^can't read tls-ca-cert-dir/],
    ['an unknown version', { tlsProtocols: 'TLSv9' }, /^tls-protocols: 'tlsv9' is none of/],
    ['unknown ciphers', { tlsCiphers: 'nothing' }, /^OpenSSL refuses the TLS options: /],
    ['Diffie-Hellman parameters that are none', { tlsDhParamsFile: 'nonsense' }, /holds no Diffie-Hellman parameters$/],
  ];

  it.each(cases)('%s', (_, options, message) => {
    expect(() => read(options)).toThrow(message);
  });
});
