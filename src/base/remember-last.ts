/** Wraps a pure function whose argument rarely changes. Callers share the result, and must not modify it. */
export function rememberLast<Key extends string | number, Value>(compute: (key: Key) => Value): (key: Key) => Value {
  let lastKey: Key | undefined;
  let value: Value;
  return (key) => {
    if (key !== lastKey) value = compute(key);
    lastKey = key;
    return value;
  };
}
