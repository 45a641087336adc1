export { server } from './test-server.js';
