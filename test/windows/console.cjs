/**
 * Preloaded into a server. No program can send SIGHUP or SIGBREAK through Node.js on Windows, so this delivers the signal
 * that the file SIGNAL_FILE names, as the console would. Without a listener the process ends at once.
 */
const { existsSync, readFileSync } = require('node:fs');
const { isMainThread } = require('node:worker_threads');

const { SIGNAL_FILE } = process.env;

const timer = setInterval(() => {
  const signal = isMainThread && existsSync(SIGNAL_FILE) && readFileSync(SIGNAL_FILE, 'utf8');
  if (!signal) return;
  clearInterval(timer);
  if (!process.emit(signal, signal)) process.exit(1);
}, 50).unref();
