/** Report files: HTML pages and the histogram log. */
export { comparePage } from './compare-page.js';
export { histogramLog } from './hlog.js';
export { runPage } from './run-page.js';
export { sweepPage } from './sweep-page.js';
export { checkWritable, ReportError, writeReport } from './write.js';
