/** Converts the `tls-*` options to node:tls options. Reads and validates the files, with one-line errors. */
import { constants, createPrivateKey, randomBytes, X509Certificate } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createSecureContext, DEFAULT_CIPHERS, type SecureContextOptions, type TlsOptions } from 'node:tls';
import { systemErrorText } from '../../config/error.js';
import { type Config, plainBytes, resolveOptionPath } from '../../config/index.js';
import { protocolsOf } from './protocols.js';

type AuthClients = Config['tlsAuthClients'];

export interface TlsSettings {
  /** Options for `tls.createServer`. */
  readonly options: TlsOptions;
  readonly authClients: AuthClients;
  /** The certificate's expiry, in Unix milliseconds. */
  readonly expires: number;
}

/** Separates our sessions from those of other servers with the same certificate. */
const SESSION_CONTEXT = 'ringshard';
const TICKET_KEYS_BYTES = 48;
const CERTIFICATE = /-----BEGIN (TRUSTED |X509 )?CERTIFICATE-----/;

/** Throws if the configuration is invalid. */
export function readTlsSettings(config: Config): TlsSettings {
  const { tlsCertFile, tlsKeyFile, tlsAuthClients, tlsDhParamsFile } = config;
  const cert = readPem(config, 'tls-cert-file', tlsCertFile);
  const key = readPem(config, 'tls-key-file', tlsKeyFile);
  const certificate = checkPair(config, cert, key);
  const ca = tlsAuthClients === 'no' ? undefined : authoritiesOf(config);
  const { secureOptions, ...versions } = protocolsOf(config.tlsProtocols);
  const options: TlsOptions = {
    cert,
    key,
    ...(config.tlsKeyFilePass === '' ? {} : { passphrase: config.tlsKeyFilePass }),
    ...(ca === undefined ? {} : { ca: [...ca] }),
    ...(tlsDhParamsFile === '' ? {} : { dhparam: readDhParams(config, tlsDhParamsFile) }),
    ...versions,
    // The server has no session cache, so disabling tickets disables resumption.
    secureOptions: secureOptions | (config.tlsSessionCaching ? 0 : constants.SSL_OP_NO_TICKET),
    ciphers: ciphersOf(config),
    honorCipherOrder: config.tlsPreferServerCiphers,
    sessionTimeout: config.tlsSessionCacheTimeout,
    sessionIdContext: SESSION_CONTEXT,
    // With the same keys, a session can be resumed on any I/O thread.
    ticketKeys: randomBytes(TICKET_KEYS_BYTES),
    requestCert: tlsAuthClients !== 'no',
    // Client certificates are checked after the handshake, so that the address and reason can be logged.
    rejectUnauthorized: false,
  };
  try {
    createSecureContext(options);
  } catch (error) {
    throw new Error(`OpenSSL refuses the TLS options: ${(error as Error).message}`, { cause: error });
  }
  return { options, authClients: tlsAuthClients, expires: Date.parse(certificate.validTo) };
}

/** Options for connections between nodes, which use mutual TLS regardless of `tls-auth-clients`. */
export function readNodeTls(config: Config): SecureContextOptions {
  const { options } = readTlsSettings({ ...config, tlsAuthClients: 'yes' });
  // The code that opens the connections sets the verification options.
  const { requestCert: _, rejectUnauthorized: _rejects, ...rest } = options;
  return rest;
}

function readPem(config: Config, name: string, path: string): string {
  if (path === '') throw new Error(`no ${name} configured`);
  try {
    return plainBytes(readFileSync(resolveOptionPath(config, path))).toString();
  } catch (error) {
    throw new Error(`can't read ${name} '${path}': ${systemErrorText(error)}`, { cause: error });
  }
}

/** Validates the file, because Node silently ignores invalid parameters. */
function readDhParams(config: Config, path: string): string {
  const text = readPem(config, 'tls-dh-params-file', path);
  if (!/-----BEGIN (X9\.42 )?DH PARAMETERS-----/.test(text)) {
    throw new Error(`tls-dh-params-file '${path}' holds no Diffie-Hellman parameters`);
  }
  return text;
}

/** Returns the certificate. Throws if the key does not match it. */
function checkPair({ tlsCertFile, tlsKeyFile, tlsKeyFilePass }: Config, cert: string, key: string): X509Certificate {
  let certificate: X509Certificate;
  try {
    certificate = new X509Certificate(cert);
  } catch (cause) {
    throw new Error(`tls-cert-file '${tlsCertFile}' holds no certificate that can be read`, { cause });
  }
  let belongs: boolean;
  try {
    belongs = certificate.checkPrivateKey(createPrivateKey({ key, passphrase: tlsKeyFilePass }));
  } catch (cause) {
    const hint = /BEGIN ENCRYPTED|Proc-Type: 4,ENCRYPTED/.test(key) ? ' with this tls-key-file-pass' : '';
    throw new Error(`tls-key-file '${tlsKeyFile}' holds no private key that can be read${hint}`, { cause });
  }
  if (!belongs) throw new Error(`the key in '${tlsKeyFile}' does not belong to the certificate in '${tlsCertFile}'`);
  return certificate;
}

/** The CA certificates for verifying clients. */
function authoritiesOf(config: Config): readonly string[] {
  const { tlsCaCertFile, tlsCaCertDir, tlsAuthClients } = config;
  if (tlsCaCertFile === '' && tlsCaCertDir === '') {
    throw new Error(`tls-auth-clients ${tlsAuthClients} needs tls-ca-cert-file or tls-ca-cert-dir`);
  }
  const found = [
    ...(tlsCaCertFile === '' ? [] : [{ name: 'tls-ca-cert-file', path: tlsCaCertFile }]),
    ...(tlsCaCertDir === ''
      ? []
      : filesOf(resolveOptionPath(config, tlsCaCertDir)).map((path) => ({ name: 'tls-ca-cert-dir', path }))),
  ].map(({ name, path }) => ({ name, path, text: readPem(config, name, path) }));
  const bad = found.find(({ name, text }) => name === 'tls-ca-cert-file' && !CERTIFICATE.test(text));
  if (bad !== undefined) throw new Error(`tls-ca-cert-file '${bad.path}' holds no certificate`);
  const texts = found.map(({ text }) => text).filter((text) => CERTIFICATE.test(text));
  if (texts.length === 0) throw new Error(`no certificates in tls-ca-cert-dir '${tlsCaCertDir}'`);
  return texts;
}

function filesOf(folder: string): readonly string[] {
  try {
    return readdirSync(folder, { withFileTypes: true })
      .filter((entry) => !entry.isDirectory())
      .map(({ name }) => join(folder, name));
  } catch (error) {
    throw new Error(`can't read tls-ca-cert-dir '${folder}': ${systemErrorText(error)}`, { cause: error });
  }
}

/** Node takes one cipher list for all versions, and recognizes TLS 1.3 suites by their prefix. */
function ciphersOf({ tlsCiphers, tlsCiphersuites }: Config): string {
  const usual = DEFAULT_CIPHERS.split(':');
  const isNew = (name: string) => name.startsWith('TLS_');
  const old = tlsCiphers === '' ? usual.filter((name) => !isNew(name)) : [tlsCiphers];
  const suites = tlsCiphersuites === '' ? usual.filter(isNew) : [tlsCiphersuites];
  return [...suites, ...old].join(':');
}
