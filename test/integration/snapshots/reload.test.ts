/** DEBUG RELOAD NOSAVE. */
import { readdirSync, statSync, truncateSync } from 'node:fs';
import { expect, it } from 'vitest';
import { library } from '../../support/functions.js';
import { fileIn, useSavingServers } from '../../support/saving-servers.js';

const { start, newDirectory } = useSavingServers();

it('returns to the saved data, but keeps the current data if the file is missing or damaged', async () => {
  const dir = newDirectory();
  const { client } = await start({ dir, shards: 4 });
  const reload = () => client.call('DEBUG', 'RELOAD', 'NOSAVE');
  await client.call('SET', 'a', 'saved');
  expect(await reload()).toMatch('there is no saved file');
  expect(await client.call('DEBUG', 'RELOAD', 'NOFLUSH')).toMatch('only supports the NOSAVE option');
  await client.call('SAVE');
  await client.call('MSET', 'a', 'later', 'b', 'later');
  expect(await reload()).toBe('OK');
  expect(await client.call('MGET', 'a', 'b')).toEqual(['saved', null]);

  await client.call('SET', 'a', 'current');
  await client.call('FUNCTION', 'LOAD', library('f', "return redis.call('GET', 'a')"));
  truncateSync(fileIn(dir), statSync(fileIn(dir)).size - 10);
  expect(await reload()).toMatch("can't be loaded");
  expect(await client.call('FCALL', 'f', 0)).toBe('current');
  expect(readdirSync(dir)).toEqual(['dump.rdb']);
});
