/** Preloaded, this imitates a Node.js that throws in its read callback if `onread` supplies shared memory. */
const net = require('node:net');

const bufferOf = Object.getOwnPropertyDescriptor(Object.getPrototypeOf(Uint8Array.prototype), 'buffer').get;

function refusing({ buffer, callback }) {
  const next = () => {
    const view = buffer();
    if (bufferOf.call(view) instanceof SharedArrayBuffer) throw new TypeError('cannot read into shared memory');
    return view;
  };
  return { buffer: next, callback };
}

net.Socket = new Proxy(net.Socket, {
  construct(Socket, [options], target) {
    const isChosen = typeof options?.onread?.buffer === 'function';
    return Reflect.construct(Socket, [isChosen ? { ...options, onread: refusing(options.onread) } : options], target);
  },
});
