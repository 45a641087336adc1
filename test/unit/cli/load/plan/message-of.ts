/** The message of the UsageError that a call throws. */
import { UsageError } from '../../../../../src/cli/shared/usage-error.js';

export function messageOf(call: () => unknown): string {
  try {
    call();
  } catch (error) {
    if (error instanceof UsageError) return error.message;
    throw error;
  }
  return 'no complaint';
}
