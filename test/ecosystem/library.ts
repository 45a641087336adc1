/** What a library's cases are given, and how they are listed. */
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { onTestFinished } from 'vitest';

export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface Target {
  /** In a cluster, the leader and a follower. Otherwise the same server twice. */
  readonly first: Address;
  readonly second: Address;
  /** `host:port` */
  readonly memcached: string;
  /** The URLs of Upstash's protocol on the same two nodes. */
  readonly upstash: readonly [string, string];
}

export const UPSTASH_TOKEN = 'token-of-the-tests';

export interface Library {
  /** As in node_modules. The table in docs/guide/start.md has their names and major versions. */
  readonly packages: readonly string[];
  readonly cases: Readonly<Record<string, (target: Target) => Promise<void>>>;
  /** Cases that use the cluster protocol. */
  readonly clusterCases?: Library['cases'];
}

/** Calls `close` when the test has ended. */
export function closing<T>(thing: T, close: (thing: T) => unknown): T {
  onTestFinished(async () => void (await close(thing)));
  return thing;
}

export const urlOf = ({ host, port }: Address) => `redis://${host}:${port}`;

export const ioredis = (address: Address) => closing(new Redis(address), (client) => client.disconnect());

export const nodeRedis = (address: Address) =>
  closing(createClient({ url: urlOf(address) }), (client) => client.destroy()).connect();

export const range = (length: number) => Array.from({ length }, (_, i) => i);
