/** A process that only burns CPU time, to simulate a noisy neighbour. */
import { spawn } from 'node:child_process';
import { adopt, stopChild } from '../../test/support/child.js';

/** Length of each busy period. The sleep after it sets the duty cycle. */
const WORK_MS = 2;

const CODE = `
const [work, share] = process.argv.slice(1).map(Number);
const turn = () => {
  const end = performance.now() + work;
  while (performance.now() < end);
  if (share === 1) setImmediate(turn);
  else setTimeout(turn, work / share - work);
};
turn();`;

/** Burns `share` of a core. Returns a function that stops the process. */
export function burn(share: number): () => Promise<void> {
  const child = adopt(spawn(process.execPath, ['-e', CODE, String(WORK_MS), String(share)], { stdio: 'ignore' }));
  return () => stopChild(child);
}
