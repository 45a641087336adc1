/** The environment variables by which other programs find an embedded server. */
import type { EmbeddedServer } from './create-server.js';

export type Reachable = Pick<EmbeddedServer, 'port' | 'url' | 'upstashUrl' | 'upstashToken'>;

/** Its group is the database. */
const REDIS_URL = /^(?:redis|valkey)s?(?:\+\w+)?:\/\/[^/]*(\/\d+\b)?/;
/** The parts of the address that clients have by default. Whoever starts a server for them means to replace that. */
const DEFAULT_ADDRESS = /^(redis:\/\/)?(localhost|127\.0\.0\.1)(:6379)?(\/0?)?$|^6379$/;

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

/** The entries of `RINGSHARD_KEEP` or `RINGSHARD_REPLACE`. */
export function entriesOf(list = ''): string[] {
  return list.split(/[,\s]+/).filter(Boolean);
}

export function withoutKept(variables: Record<string, string>, inherited: NodeJS.ProcessEnv): Record<string, string> {
  const kept = entriesOf(inherited.RINGSHARD_KEEP);
  return Object.fromEntries(Object.entries(variables).filter(([name]) => !kept.includes(name)));
}

/** A line that names the inherited variables which lose their values, if any. It has no value, since those hold passwords. */
export function replacementNotice(variables: Record<string, string>, inherited: NodeJS.ProcessEnv): string | undefined {
  const meant = entriesOf(inherited.RINGSHARD_REPLACE);
  const names = Object.keys(variables).filter((name) => {
    const old = inherited[name];
    return old && old !== variables[name] && !DEFAULT_ADDRESS.test(old) && !meant.includes(name);
  });
  if (names.length === 0 || meant.includes('*')) return undefined;
  return `replaced ${names.join(', ')}. To keep a variable, list it in RINGSHARD_KEEP. To hide this line, list it in RINGSHARD_REPLACE.`;
}
