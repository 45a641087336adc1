import { withRingshard } from 'ringshard/next';

export default withRingshard({ cacheComponents: true }, { prefix: 'shop:', timeout: process.env.CACHE_TIMEOUT });
