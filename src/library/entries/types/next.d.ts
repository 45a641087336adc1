import type { RingshardOptions } from '../../adapters/next/wrapper.js';

export type { RingshardOptions };
/** Makes all processes of a Next.js application share their caches. */
export declare function withRingshard<Config extends object>(config?: Config, options?: RingshardOptions): Config;
