/** The handle to the snapshot thread. */
import { expect, it } from 'vitest';
import type { SaveTask } from '../../../../../dist/lifecycle/snapshot/save/messages.js';
import { SnapshotThread } from '../../../../../dist/lifecycle/snapshot/save/thread.js';
import { Logger } from '../../../../../src/base/logger/index.js';
import { compileEngine } from '../../../../support/engine.js';

it('a snapshot that begins while the thread is ending gets a new one', async () => {
  const module = compileEngine();
  const task: SaveTask = { module, memories: [], snapshot: 1, file: undefined, ahead: 0, sizes: [] };
  const thread = new SnapshotThread(new Logger());
  thread.start();
  const ended = thread.end();
  const { ready, done } = thread.write(task, () => {});
  await ended;
  await Promise.race([ready, done]);
  await thread.end();
  await expect(done).rejects.toThrow(/cancelled/);
});
