/** The server's log. */
export { Logger, type LoggerOptions, type LogLevel, REPORT_BUG } from './logger.js';
