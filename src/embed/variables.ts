/** The environment variables by which other programs find an embedded server. */
import type { EmbeddedServer } from './create-server.js';

/** `password` is the default user's. Host and port are empty if the server has only a Unix socket. */
export function variablesOf(server: EmbeddedServer, password = ''): Record<string, string> {
  const { hostname, port } = server.port === 0 ? { hostname: '', port: '' } : new URL(server.url);
  const login = password === '' ? '' : `default:${encodeURIComponent(password)}@`;
  return {
    REDIS_URL: server.url.replace('://', `://${login}`),
    REDIS_HOST: hostname.replace(/^\[|\]$/g, ''),
    REDIS_PORT: port,
    ...(password !== '' && { REDIS_PASSWORD: password }),
  };
}
