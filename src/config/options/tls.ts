/** Options for TLS. */

import { INT_MAX, integer } from '../types/number.js';
import { ANY, portOr } from '../types/port.js';
import { boolean, oneOf, text } from '../types/text.js';
import { effective } from './option.js';

const path = () => text(undefined, 'a path', '<path>');

export const TLS = {
  'tls-port': effective(portOr(ANY), {
    default: 0,
    summary: 'port for Redis clients over TLS; 0: none; any: a free one. If set, port 0 disables the plaintext port',
  }),
  'memcached-tls-port': effective(portOr(ANY), {
    default: 0,
    summary: "port for memcached's clients over TLS; 0: none; any: a free one",
  }),
  'http-tls-port': effective(portOr(ANY), {
    default: 0,
    summary: 'port for HTTPS; 0: none; any: a free one',
  }),
  'tls-cluster': effective(boolean(), {
    default: false,
    summary: 'use mutual TLS between cluster nodes; must be the same on all nodes',
  }),
  'tls-cert-file': effective(path(), {
    default: '',
    defaultText: 'none',
    summary: "the server's certificate and any intermediate certificates (PEM)",
    live: true,
    readsFile: true,
  }),
  'tls-key-file': effective(path(), {
    default: '',
    defaultText: 'none',
    summary: "the server's private key (PEM)",
    live: true,
    readsFile: true,
  }),
  'tls-key-file-pass': effective(text(undefined, 'a text', '<password>'), {
    default: '',
    defaultText: 'none',
    summary: 'password of the key; prefer a file (RINGSHARD_TLS_KEY_FILE_PASS_FILE)',
    live: true,
    secret: true,
    readsFile: true,
  }),
  'tls-ca-cert-file': effective(path(), {
    default: '',
    defaultText: 'none',
    summary: 'CA certificates (PEM) for verifying clients',
    live: true,
    readsFile: true,
  }),
  'tls-ca-cert-dir': effective(path(), {
    default: '',
    defaultText: 'none',
    summary: 'directory of CA certificate files',
    live: true,
    readsFile: true,
  }),
  'tls-auth-clients': effective(oneOf('no', 'yes', 'optional'), {
    default: 'yes',
    summary: 'require a client certificate on every TLS port; optional: verify it only if one is sent',
    live: true,
  }),
  'tls-dh-params-file': effective(path(), {
    default: '',
    defaultText: 'none',
    summary: 'Diffie-Hellman parameters (PEM), for ciphers of TLS 1.2 that need them',
    live: true,
    readsFile: true,
  }),
  'tls-protocols': effective(text(), {
    default: '',
    defaultText: 'TLSv1.2 TLSv1.3',
    summary: 'versions of TLS, such as "TLSv1.2 TLSv1.3"',
    live: true,
  }),
  'tls-ciphers': effective(text(), {
    default: '',
    defaultText: "Node's",
    summary: 'ciphers up to TLS 1.2, in the syntax of OpenSSL',
    live: true,
  }),
  'tls-ciphersuites': effective(text(), {
    default: '',
    defaultText: "Node's",
    summary: 'cipher suites of TLS 1.3',
    live: true,
  }),
  'tls-prefer-server-ciphers': effective(boolean(), {
    default: false,
    summary: "use the server's cipher order instead of the client's",
    live: true,
  }),
  'tls-session-caching': effective(boolean(), {
    default: true,
    summary: 'allow session resumption, which saves most of a handshake',
    live: true,
  }),
  'tls-session-cache-timeout': effective(integer(0, INT_MAX), {
    default: 300,
    summary: 'how long a session can be resumed',
    unit: 'seconds',
    live: true,
  }),
  'tls-handshake-timeout': effective(integer(1, INT_MAX), {
    default: 10,
    summary: "time limit for a client's handshake",
    unit: 'seconds',
    live: true,
  }),
};
