// Preload: sends connections to the ports in DETOURS ("port:proxy,...") through those proxies.
const { Socket } = require('node:net');

const detours = new Map(process.env.DETOURS.split(',').map((pair) => pair.split(':').map(Number)));
const { connect } = Socket.prototype;
Socket.prototype.connect = function (...args) {
  const given = Array.isArray(args[0]) ? args[0] : args;
  const port = detours.get(Number(given[0]?.port));
  if (port !== undefined) given[0] = { ...given[0], port };
  return connect.apply(this, args);
};
