/** Terminal output: live progress and final reports. */
export { compareText } from './compare.js';
export { finalText, headline, traceWarnings } from './final.js';
export { LiveView } from './live.js';
export { hasColors } from './table.js';
