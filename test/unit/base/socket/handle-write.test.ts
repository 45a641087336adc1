import { expect, it } from 'vitest';
import { type Handle, handleWriter, learnFrom, type WriteRequest } from '../../../../src/base/socket/handle-write.js';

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
