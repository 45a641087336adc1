/** LangChain's vector stores, LangGraph's savers and store, and redis-om. Needs `npm run frameworks`. */
import { execFile } from 'node:child_process';
import { cpSync, existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { createServer } from 'ringshard';
import { beforeAll, describe, expect, it } from 'vitest';
import { Cluster } from '../support/cluster/cluster.js';
import { useDecoy } from '../support/decoy.js';
import { makeProject, pathOf } from '../support/frameworks.js';
import { closing } from './library.js';

const INSTALLED = pathOf('.cache/search');

describe.skipIf(!existsSync(INSTALLED))('the libraries that search', () => {
  const env: Record<string, string | undefined> = {};
  let cwd: string;
  useDecoy(env);

  beforeAll(() => {
    cwd = makeProject(INSTALLED);
    cpSync(pathOf('test/fixtures/search-libraries.mjs'), join(cwd, 'main.mjs'));
    return () => rmSync(cwd, { recursive: true, force: true });
  });

  /** The libraries log some errors in place of throwing them. */
  async function run(port: unknown, clientModule = 'redis', ...nodeOptions: string[]) {
    const args = [...nodeOptions, 'main.mjs', clientModule, `redis://127.0.0.1:${port}`];
    const output = await promisify(execFile)(process.execPath, args, { cwd, env, timeout: 100_000 });
    expect(output).toEqual({ stdout: 'done\n', stderr: '' });
  }

  it('run on an embedded server with 4 shards', async () => {
    await run(closing(await createServer({ shards: 4 }), (server) => server.close()).port);
  });

  it('run at a follower of a cluster of three', async () => {
    const cluster = closing(await Cluster.start(3, { shards: 2, appendfsync: 'no' }, false), (one) => one.end());
    await run(cluster.others((await cluster.leader()).id)[0]?.ports.client);
  });

  it('run through the drop-in and the redirection', () =>
    run(env.DECOY_PORT, 'ringshard/redis', '--import', 'ringshard/register'));
});
