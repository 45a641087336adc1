/** A preload with which a node greets its peers as release 0.4.0 does. */
const { stringify } = JSON;

JSON.stringify = (value, ...rest) =>
  stringify(value?.compressesLong ? { ...value, compressesLong: undefined } : value, ...rest);
