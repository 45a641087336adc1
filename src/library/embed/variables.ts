/** The environment variables by which other programs find an embedded server. */
import type { EmbeddedServer } from './create-server.js';

export type Reachable = Pick<EmbeddedServer, 'port' | 'url' | 'upstashUrl' | 'upstashToken'>;

/** Its group is the database. */
const REDIS_URL = /^(?:redis|valkey)s?(?:\+\w+)?:\/\/[^/]*(\/\d+\b)?/;

/**
 * Also returns new values for those of `inherited` that belong to another server. They are emptied rather than removed, so
 * that no `.env` file fills them in again. `password` is the default user's. Host and port are empty if the server has
 * only a Unix socket.
 */
export function variablesOf(server: Reachable, inherited: NodeJS.ProcessEnv, password = ''): Record<string, string> {
  const { hostname, port } = server.port === 0 ? { hostname: '', port: '' } : new URL(server.url);
  const login = password === '' ? '' : `default:${encodeURIComponent(password)}@`;
  const [url, host] = [server.url.replace('://', `://${login}`), hostname.replace(/^\[|\]$/g, '')];
  const { upstashUrl = '' } = server;
  const byName: readonly (readonly [RegExp, string])[] = [
    [/(REDIS|VALKEY)_?UR[LI]$|^KV_URL$/, url],
    [/(REDIS|VALKEY)_?HOST(NAME)?$/, host],
    [/(REDIS|VALKEY)_?PORT$/, port],
    [/(REDIS|VALKEY)_?ADDR(ESS)?$/, port && `${hostname}:${port}`],
    [/(REDIS|VALKEY)(_?PASS(WORD)?|CLI_AUTH)$/, password],
    [/(REDIS|VALKEY)_?USER(NAME)?$/, password && 'default'],
    [/(UPSTASH_REDIS_REST|KV_REST_API)_URL$/, upstashUrl],
    [/(UPSTASH_REDIS_REST|KV_REST_API)(_READ_ONLY)?_TOKEN$/, upstashUrl && server.upstashToken],
  ];
  const always = ['REDIS_URL', 'VALKEY_URL', 'KV_URL', 'REDIS_HOST', 'REDIS_PORT'];
  if (password !== '') always.push('REDIS_PASSWORD');
  if (upstashUrl !== '')
    always.push('UPSTASH_REDIS_REST_URL', 'UPSTASH_REDIS_REST_TOKEN', 'KV_REST_API_URL', 'KV_REST_API_TOKEN');
  const variables: Record<string, string> = {};
  for (const name of [...always, ...Object.keys(inherited)]) {
    const old = always.includes(name) ? null : REDIS_URL.exec(inherited[name] ?? '');
    const value = old === null ? byName.find(([pattern]) => pattern.test(name))?.[1] : url + (port && (old[1] ?? ''));
    if (value !== undefined) variables[name] = value;
  }
  return variables;
}
