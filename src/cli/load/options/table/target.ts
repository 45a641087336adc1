/** Options for the server's address, authentication and TLS. */
import { readCount, readDuration } from '../../plan/quantity.js';
import { flag, oneOf, single } from '../option.js';

const text = (value: string) => value;

export const TARGET = {
  host: single(
    { names: ['host'], short: 'h', argument: '<host>', summary: 'host of a Redis server, instead of a URL' },
    text,
  ),
  port: single(
    { names: ['port'], short: 'p', argument: '<port>', summary: 'port of a Redis server, instead of a URL' },
    (value) => readCount(value, 1, 65535),
  ),
  user: single({ names: ['user'], argument: '<name>', summary: 'user to log in as; also in the URL' }, text),
  password: single(
    {
      names: ['password'],
      short: 'a',
      argument: '<password>',
      summary: 'visible to other users; prefer RINGSHARD_LOAD_PASSWORD or --password-file',
      secret: true,
    },
    text,
  ),
  passwordFile: single({ names: ['password-file'], argument: '<file>', summary: 'file that holds the password' }, text),
  database: single(
    { names: ['db', 'dbnum'], argument: '<n>', summary: 'redis: database; also in the URL', default: '0' },
    (value) => readCount(value, 0, 999_999_999),
  ),
  cluster: flag({
    names: ['cluster', 'cluster-mode'],
    summary: 'redis: the target is a node of a Redis Cluster, as with redis+cluster://',
  }),
  resp: oneOf(
    { names: ['resp'], argument: '<2|3>', summary: 'redis: version of the protocol', default: '2' },
    '2',
    '3',
  ),
  tls: flag({ names: ['tls'], summary: 'with -h and -p: use TLS, like rediss://' }),
  caFile: single(
    { names: ['cacert'], argument: '<file>', summary: 'TLS: CA certificates to verify the server with (PEM)' },
    text,
  ),
  insecure: flag({ names: ['insecure'], summary: 'TLS: skip certificate verification' }),
  certFile: single({ names: ['cert'], argument: '<file>', summary: 'TLS: client certificate (PEM)' }, text),
  keyFile: single({ names: ['key'], argument: '<file>', summary: 'TLS: client private key (PEM)' }, text),
  serverName: single(
    { names: ['sni'], argument: '<name>', summary: 'TLS: server name to send and verify', default: 'the host' },
    text,
  ),
  timeout: single(
    {
      names: ['timeout'],
      argument: '<time>',
      summary: 'how long to wait for a reply',
      default: '5s; UDP 1s',
    },
    (value) => readDuration(value, 0.001, 3600),
  ),
};
