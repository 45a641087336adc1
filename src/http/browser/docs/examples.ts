/**
 * A request for each operation of the API, in the order of the page at /docs. Sent from top to bottom, those outside
 * the cluster group succeed. Their keys and channels begin with `example:`, so that trying one overwrites no real data.
 */
export interface Example {
  /** Path and query. */
  readonly path: string;
  readonly type?: string;
  readonly body?: string;
}

const json = (path: string, body: string): Example => ({ path, type: 'application/json', body });
const bytes = (path: string, body: string): Example => ({ path, type: 'application/octet-stream', body });
const USER = '/v1/keys/example:user';
const NODE = '{"node": "example"}';

export const EXAMPLES: Readonly<Record<string, Example>> = {
  'put /v1/keys/{key}': json(`${USER}?ttl=1h`, '{"name": "Ada"}'),
  'get /v1/keys/{key}': { path: USER },
  'head /v1/keys/{key}': { path: USER },
  'patch /v1/keys/{key}': { path: USER, type: 'application/merge-patch+json', body: '{"age": 36}' },
  'delete /v1/keys/{key}': { path: USER },
  'post /v1/keys/{key}': bytes('/v1/keys/example:greeting?ttl=1h', 'hello'),
  'post /v1/keys/{key}:append': bytes('/v1/keys/example:greeting:append', ', world'),
  'post /v1/keys/{key}:expire': json('/v1/keys/example:greeting:expire', '{"ttl": "10m"}'),
  'post /v1/keys/{key}:increment': json('/v1/keys/example:visits:increment', '{"by": 1}'),
  'get /v1/keys': { path: '/v1/keys?match=example:*' },
  'post /v1/keys:batch': json(
    '/v1/keys:batch',
    '{"operations": [\n  {"op": "set", "key": "example:a", "value": "1", "ttl": 60},\n  {"op": "get", "key": "example:a"}\n]}',
  ),
  'get /v1/keys:hottest': { path: '/v1/keys:hottest?count=5' },
  'get /v1/keys:biggest': { path: '/v1/keys:biggest?count=5' },
  'post /v1/commands': json('/v1/commands', '["MGET", "example:greeting", "example:visits"]'),
  'get /v1/channels/{channel}': { path: '/v1/channels/example:news' },
  'post /v1/channels/{channel}': json('/v1/channels/example:news', '{"message": "hello"}'),
  'get /v1/channels': { path: '/v1/channels?pattern=example:*' },
  'get /v1/socket': { path: '/v1/socket', body: '{"type": "subscribe", "channels": ["example:news"]}' },
  'post /v1/tickets': { path: '/v1/tickets' },
  'get /v1/cluster': { path: '/v1/cluster' },
  'post /v1/cluster/add': json('/v1/cluster/add', '{"node": "example", "address": "127.0.0.1:17004", "voter": false}'),
  'post /v1/cluster/promote': json('/v1/cluster/promote', NODE),
  'post /v1/cluster/remove': json('/v1/cluster/remove', NODE),
  'post /v1/cluster/transfer': json('/v1/cluster/transfer', NODE),
  'post /v1/cluster/quorum': json('/v1/cluster/quorum', '{"voters": 0}'),
  'post /v1/cluster/snapshot': json('/v1/cluster/snapshot', '{}'),
};
