import { expect, it } from 'vitest';
import { readiness } from '../../../src/http/health.js';

it("a node whose guest can't write its log is not ready, but may go on running", () => {
  const groups = { membership: {}, guests: { haveCaughtUp: true, hasFailedLog: true } };
  const server = { isLeaving: () => false, gate: {}, cluster: { status: { leader: 'a' } }, groups } as never;
  expect(readiness(server)).toEqual({ status: 503, body: { status: 'log failed' } });
  expect(readiness(server, true).status).toBe(200);
});
