/** Error responses as application/problem+json (RFC 9457). */

import { STATUS_CODES } from 'node:http';
import { ReplyError } from '../acceptor/clients/in-process/reply-parser.js';
import { ownValue } from '../base/own.js';
import type { HttpResponse } from './messages.js';

export const PROBLEM_TYPE = 'application/problem+json';

/** RFC 9110 reason phrases; Node's table has older ones for these two. */
const TITLES: Readonly<Record<number, string | undefined>> = {
  ...STATUS_CODES,
  413: 'Content Too Large',
  422: 'Unprocessable Content',
};
/** Sent with every 401. */
const CHALLENGE = { 'WWW-Authenticate': 'Basic realm="ringshard", charset="UTF-8", Bearer realm="ringshard"' };

/** An error to report to the client. */
export class Problem extends Error {
  override readonly name = 'Problem';
  readonly status: number;
  /** First word of the command's error reply. */
  readonly code: string | undefined;
  readonly headers: Readonly<Record<string, string>>;

  constructor(status: number, detail: string, headers: Readonly<Record<string, string>> = {}, code?: string) {
    super(detail);
    this.status = status;
    this.headers = status === 401 ? { ...CHALLENGE, ...headers } : headers;
    this.code = code;
  }

  get body(): string {
    const { status, message: detail, code } = this;
    const title = TITLES[status];
    return `${JSON.stringify({ type: 'about:blank', title, status, detail, ...(code === undefined ? {} : { code }) })}\n`;
  }
}

/** HTTP status by the first word of an error reply. */
const STATUSES: Readonly<Record<string, number>> = {
  WRONGTYPE: 409,
  OOM: 507,
  NOAUTH: 401,
  NOPERM: 403,
  LOADING: 503,
  BUSY: 503,
  MASTERDOWN: 503,
  MISCONF: 503,
  FEATURELEVEL: 503,
  CLUSTERDOWN: 503,
  TRYAGAIN: 503,
  UNKNOWNOUTCOME: 504,
};

export function statusOf({ code, message }: ReplyError): number {
  return ownValue(STATUSES, code) ?? (message.includes('was restarted') ? 503 : 400);
}

/** Converts an error to a Problem; undefined for internal errors. */
export function problemOf(error: unknown): Problem | undefined {
  if (error instanceof Problem) return error;
  return error instanceof ReplyError ? new Problem(statusOf(error), error.message, {}, error.code) : undefined;
}

/** How a protocol writes its errors. */
export interface ProblemFormat {
  readonly type: string;
  bodyOf(problem: Problem): string;
}

export const PROBLEM_JSON: ProblemFormat = { type: PROBLEM_TYPE, bodyOf: ({ body }) => body };

export function sendProblem(res: HttpResponse, problem: Problem, format: ProblemFormat = PROBLEM_JSON): void {
  if (res.headersSent) {
    res.destroy();
    return;
  }
  const { status, headers } = problem;
  const body = format.bodyOf(problem);
  // Close the connection instead of draining an unread body.
  const ends = res.req.complete ? {} : { Connection: 'close' };
  const length = Buffer.byteLength(body);
  res.writeHead(status, { 'Content-Type': format.type, 'Content-Length': length, ...ends, ...headers });
  res.end(res.req.method === 'HEAD' ? undefined : body);
}
