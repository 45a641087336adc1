/** What only the node of a cluster needs. node.ts loads it on demand, so that a single server starts with less code. */
export { Host } from './guests/host.js';
export { Placement } from './place/placement.js';
export { PlaceWatch } from './place/watch.js';
