import { expect } from 'vitest';
import { ConfigError } from '../../../src/config/index.js';

/** The message that `call` throws. Asserts that it is a one-line `ConfigError`. */
export function messageOf(call: () => unknown): string {
  try {
    call();
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    expect(error.message).not.toContain('\n');
    return error.message;
  }
  throw new Error('was not refused');
}
