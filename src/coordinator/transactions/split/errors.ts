/** The errors that end a split command, transaction or script before its last step. */
import { Failure } from '../../../rings/messages/value.js';

/** These errors are about the cluster and not the command. An atomic transaction or script could not meet them midway. */
const INTERRUPTION =
  /^(?:EXECABORT [^:]*: )?(?:CLUSTERDOWN|UNKNOWNOUTCOME|TRYAGAIN|LOADING|MISCONF|BUSY|OOM|CROSSSLOT) /;

export const isInterruption = (error: string): boolean => INTERRUPTION.test(error);

/** Client libraries would find the cause's code anywhere in the text, and send the request again. */
export function failedPartWay(what: 'command' | 'script' | 'transaction', cause: string): Failure {
  const text = cause.replace(/^(?:EXECABORT [^:]*: )?[A-Z]+ (?:the \w+ was split[^:]*: )?/, '');
  return new Failure(
    `UNKNOWNOUTCOME the ${what} was split and has failed part-way, so some of its writes may be done: ${text}`,
  );
}

/** For `catch`: a Failure is a result, and anything else a bug. */
export function asFailure(error: unknown): Failure {
  if (error instanceof Failure) return error;
  throw error;
}
