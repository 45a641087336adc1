import { join } from 'node:path';
import { withRingshard } from 'ringshard/next';

export default withRingshard({ cacheHandler: join(import.meta.dirname, 'handler.cjs') });
