/** Upstash's client cannot be redirected, so its requests are stopped: with any options, protocol and runtime. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { cpSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import { createSecureServer, type Http2ServerRequest } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { makeAuthority } from '../../support/certificates.js';
import { pathOf } from '../../support/frameworks.js';
import { usePackedProject } from '../../support/packed-project.js';
import { BUN, DENO } from '../../support/runtimes.js';

const { env, folder, link, write } = usePackedProject();
const RUNTIMES = [{ name: 'Node.js', command: [process.execPath], isInstalled: true }, BUN, DENO];

beforeAll(() => {
  link('@upstash/redis', '@vercel/kv');
  cpSync(pathOf('test/fixtures/testing/upstash-guard.mjs'), `${folder}/guard.mjs`);
});

describe.each(RUNTIMES)('$name', ({ command: [program = '', ...flags], isInstalled }) => {
  it.skipIf(!isInstalled).each(['http', 'https'])(
    'sends only ordinary and allowed requests over %s',
    async (scheme) => {
      const received = new Set<string>();
      const versions = new Set<string>();
      const answer = (
        request: IncomingMessage | Http2ServerRequest,
        response: { end(text: string): unknown },
      ): void => {
        versions.add(request.httpVersion);
        request.on('data', () => received.add(request.url as string));
        request.on('end', () => response.end('{"result":"OK"}'));
      };
      const authority = await makeAuthority();
      const { key, cert } = await authority.issue('localhost');
      write('ca.pem', authority.cert);
      const server =
        scheme === 'http' ? createServer(answer) : createSecureServer({ key, cert, allowHTTP1: true }, answer);
      onTestFinished(() => void server.close());
      await once(server.listen(0, '127.0.0.1'), 'listening');
      const url = `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`;
      const trust = { NODE_EXTRA_CA_CERTS: `${folder}/ca.pem`, DENO_CERT: `${folder}/ca.pem` };
      await promisify(execFile)(program, [...flags, 'guard.mjs', url], {
        cwd: folder,
        env: { ...env, ...trust },
        timeout: 100_000,
      });
      expect([...received]).toEqual(['/ordinary', '/allowed']);
      // The `fetch` of Node.js uses HTTP/2.
      if (program === process.execPath && scheme === 'https') expect([...versions]).toEqual(['2.0']);
    },
  );
});
