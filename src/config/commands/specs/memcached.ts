/**
 * The internal commands that memcached requests are framed as (engine/layout/memcached.ts). Several memcached commands
 * may share one. Arity is not checked, because the framer builds the frames. `needs` is the Redis command whose ACL
 * permission applies (docs/reference/memcached.md).
 */
import type { InternalSpec } from '../spec.js';

const KEYED = { arity: -3, keys: [1, 1] } as const;
const READS = { ...KEYED, uses: ['access'], needs: 'get' } as const;
const TOUCHES = { ...KEYED, write: true, uses: ['access', 'update'], needs: 'getex' } as const;
const REFUSED = { ...KEYED, write: true, uses: ['update'], needs: 'set' } as const;
const STORES = { ...REFUSED, denyOom: true } as const;
const DELETES = { ...KEYED, write: true, uses: ['delete'], needs: 'del' } as const;
const RENEWS = { ...KEYED, write: true, uses: ['update'], needs: 'expire' } as const;
const COUNTS = { ...KEYED, write: true, uses: ['access', 'update'], needs: 'incrby', denyOom: true } as const;

export const MEMCACHED: readonly InternalSpec[] = [
  { name: 'mc|get', ...READS },
  { name: 'mc|gat', ...TOUCHES },
  { name: 'mc|store', ...STORES },
  /** A store whose value was too large. For `set`, the existing key is deleted. */
  { name: 'mc|refused', ...REFUSED },
  { name: 'mc|delete', ...DELETES },
  { name: 'mc|delta', ...COUNTS },
  { name: 'mc|touch', ...RENEWS },
  /** Replies with a constant text. */
  { name: 'mc|text', arity: 2 },

  { name: 'mc|meta|get', ...READS },
  /** An `mg` that may modify the item. */
  { name: 'mc|meta|change', ...TOUCHES },
  { name: 'mc|meta|store', ...STORES },
  { name: 'mc|meta|delete', ...DELETES },
  { name: 'mc|meta|delta', ...COUNTS },
  { name: 'mc|meta|debug', ...READS },

  { name: 'mc|binary|get', ...READS },
  { name: 'mc|binary|gat', ...TOUCHES },
  { name: 'mc|binary|store', ...STORES },
  { name: 'mc|binary|refused', ...REFUSED },
  { name: 'mc|binary|delete', ...DELETES },
  { name: 'mc|binary|delta', ...COUNTS },
  /** Replies with a constant status. */
  { name: 'mc|binary|status', arity: 2 },

  /** Handled by the acceptor: a text protocol line, credentials, and a binary protocol request. */
  { name: 'mc|local', arity: -2 },
  { name: 'mc|auth', arity: -2 },
  { name: 'mc|binary|local', arity: -2 },
];
