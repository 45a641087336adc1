import { fileURLToPath } from 'node:url';
import { withRingshard } from 'ringshard/next';

export default withRingshard({ cacheHandler: fileURLToPath(new URL('handler.cjs', import.meta.url)) });
