/** Preloaded into a server: SIGUSR2 terminates the thread that has started last. */
let last;
process.on('worker', (worker) => {
  last = worker;
});
process.on('SIGUSR2', () => last.terminate());
