export * from 'ioredis';
export { default } from 'ioredis';

declare module 'ioredis' {
  interface CommonRedisOptions {
    /** With ringshard/ioredis: keys to store. An array is a list, an object a hash, and a Map a sorted set. */
    data?: Readonly<Record<string, unknown>>;
  }
}
