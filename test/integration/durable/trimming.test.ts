import { expect, it } from 'vitest';
import { withOldLog } from '../../support/old-log.js';
import { useSavingServers } from '../../support/saving-servers.js';

const { newDirectory, start } = useSavingServers();

// The log has the same 90 XADDs for the key `old`. At level 9, a node of the stream has 39 of these entries.
it('replays each approximate trim by the rule of its feature level', async () => {
  const options = { dir: withOldLog(newDirectory(), 'trimming-at-level-9'), appendonly: true };
  const { server, client } = await start(options);
  for (let i = 0; i < 90; i++) await client.call('XADD', 'new', 'MAXLEN', '~', 20, '*', 'f', 'v'.repeat(100));
  expect([await client.call('XLEN', 'old'), await client.call('XLEN', 'new')]).toEqual([51, 20]);
  await server.close();
  const again = (await start(options)).client;
  expect([await again.call('XLEN', 'old'), await again.call('XLEN', 'new')]).toEqual([51, 20]);
});
