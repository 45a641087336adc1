/** Requests for the tests of collections. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, onTestFinished } from 'vitest';
import { type Answer, type HttpOptions, type HttpServer, startHttpServer } from '../../support/http-server.js';

/** To be called at the top of a test file. The result makes the options of a server with a log in a new directory. */
export function useLogs(): () => HttpOptions {
  const root = mkdtempSync(join(tmpdir(), 'ringshard-'));
  afterAll(() => rmSync(root, { recursive: true, force: true }));
  return () => ({ appendonly: true, appendfsync: 'no', dir: mkdtempSync(join(root, 'log-')) });
}

export function requests(http: () => HttpServer) {
  const ask = (method: string, key: string, body?: unknown, headers: Record<string, string> = {}): Promise<Answer> => {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const text = typeof body === 'string' ? body : JSON.stringify(body);
    return http().ask(method, `/v1/keys/${key}`, text, { 'Content-Type': type, ...headers });
  };
  return {
    ask,
    status: async (...args: Parameters<typeof ask>) => (await ask(...args)).status,
    get: async (key: string) => JSON.parse((await ask('GET', key)).text),
    header: async (key: string, name: string) => (await ask('HEAD', key)).headers.get(name) as string,
    run: async (...words: unknown[]) => (await http().json('POST', '/v1/commands', words)).body,
  };
}

export async function start(options: HttpOptions) {
  const http = await startHttpServer(options);
  onTestFinished(() => http.server.close());
  return { ...requests(() => http), server: http.server };
}
