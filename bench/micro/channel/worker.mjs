/** Registers the TypeScript loader, which threads do not inherit, and runs worker.ts. */
import { register } from 'tsx/esm/api';

register();
await import('./worker.ts');
