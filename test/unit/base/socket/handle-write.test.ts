import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { Handle, WriteRequest } from '../../../../src/base/socket/handle-write.js';
import { collectGarbage } from '../../../../src/shards/wasm/collect-garbage.js';

// A copy of the module, because what it learns from these fakes must not reach the real sockets of other test files.
const COPY = '../../../../src/base/socket/handle-write.js?copy';
const { handleWriter, learnFrom }: typeof import('../../../../src/base/socket/handle-write.js') = await import(COPY);

/** Mimics Node's class up to version 22. */
class WriteWrap implements WriteRequest {
  oncomplete = null;
  buffer = null;
  isUnderWay = false;
  getAsyncId(): number {
    return this.isUnderWay ? 5 : -1;
  }
}

it('a write may be pending although the write queue is empty', () => {
  let goesOn = false;
  const requests: WriteRequest[] = [];
  class TCP implements Handle {
    readonly writeQueueSize = 0;
    writeBuffer(request: WriteRequest | null): number {
      (request as WriteWrap).isUnderWay = goesOn;
      requests.push(request as WriteWrap);
      return 0;
    }
  }
  const handle: Handle = new TCP();
  learnFrom(handle);
  handle.writeBuffer?.(new WriteWrap(), Buffer.from('x'));
  const write = handleWriter();
  expect(write?.(handle, Buffer.from('x'))).toBe(0);
  goesOn = true;
  expect(write?.(handle, Buffer.from('x'))).toBe(requests[2]);
  goesOn = false;
  expect(write?.(handle, Buffer.from('x'))).toBe(0);
  expect(requests[1]).toBe(requests[2]);
  expect(requests[3]).not.toBe(requests[2]);
});

it('does not keep the handle from which it has learnt the form of Node 24', async () => {
  class TCP implements Handle {
    writeBuffer(): number {
      return 0;
    }
  }
  function learn(): WeakRef<Handle> {
    const handle: Handle = new TCP();
    learnFrom(handle);
    handle.writeBuffer?.(null, Buffer.from('x'));
    return new WeakRef(handle);
  }
  const first = learn();
  // A WeakRef keeps its target until the end of the task.
  await setImmediate();
  collectGarbage();
  expect(first.deref()).toBeUndefined();
  expect(handleWriter()?.(new TCP(), Buffer.from('x'))).toBe(0);
});
