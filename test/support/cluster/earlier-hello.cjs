/** A preload with which a node greets its peers as release 0.3.0 does. */
const { stringify } = JSON;

JSON.stringify = (value, ...rest) => stringify(value?.withdraws ? { ...value, withdraws: undefined } : value, ...rest);
