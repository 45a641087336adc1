/** The per-request values that the router passes to Hono handlers. */
import type { User } from '../../acceptor/acl/user.js';

export type ApiEnv = {
  readonly Bindings: {
    readonly user: User;
    /** The body, parsed by json/document.ts; absent if there is none. */
    readonly document?: unknown;
  };
};
