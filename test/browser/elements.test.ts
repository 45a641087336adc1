/** Hashes and sets in the dashboard's key browser. */
import type { Client, EmbeddedServer } from 'ringshard';
import { afterEach, expect, it } from 'vitest';
import { clickTwice, describeBrowser, takePicture, useBrowser, type Visitor } from '../support/browser.js';
import { startHttpServer } from '../support/http-server.js';

describeBrowser('hashes and sets in the dashboard', () => {
  let server: EmbeddedServer;
  let client: Client;
  let page: Visitor['page'];
  afterEach(() => server.close());
  const { visit } = useBrowser();

  /** Opens the key `k`, which `fill` creates. */
  async function start(httpWrites: boolean, fill: () => Promise<unknown>): Promise<void> {
    const started = await startHttpServer({ shards: 2, httpWrites });
    server = started.server;
    client = server.client();
    await fill();
    ({ page } = await visit(started.url, { viewport: { width: 1200, height: 900 } }));
    await page.click('#keys button');
    await shows('#element-range').toMatch(/^1 to/);
  }
  const shows = (selector: string) => expect.poll(() => page.locator(selector).innerText());
  const names = () => page.locator('#element-rows button').allInnerTexts();
  const open = (name: string) => page.locator('#element-rows button', { hasText: name }).click();
  async function save(inputs: Record<string, string>, outcome = 'Saved.'): Promise<void> {
    for (const [id, text] of Object.entries(inputs)) await page.fill(`#element-${id}`, text);
    await page.keyboard.press('Control+Enter');
    await shows('#outcome').toContain(outcome);
  }

  it('edits fields and their TTLs without altering other bytes', async () => {
    const binary = Buffer.from([0xff, 0]);
    await start(true, () =>
      client.hset('k', [
        ['name', '<b>Ada</b>'],
        [binary, 'a\r\n'],
        ['long', 'x'.repeat(100_000)],
      ]),
    );
    await shows('#facts').toContain('3 fields');
    await shows('#element-rows').toContain('<b>Ada</b>');
    await shows('#element-rows').toContain('too long to show');
    await open('long');
    await save({ ttl: '3600' });
    expect(await client.hstrlen('k', 'long')).toBe(100_000);
    await shows('#element-rows').toContain('59 min');
    await open('\\xff\\x00');
    expect(await page.inputValue('#element-value')).toBe('61 0d 0a');
    await page.locator('#element-save').scrollIntoViewIfNeeded();
    await takePicture(page, 'dashboard-hash');
    await save({ value: '80 0d' });
    expect(await client.hgetBytes('k', binary)).toEqual(Buffer.from([0x80, 13]));
    await page.click('#element-add');
    await save({ name: 'name', value: '1', ttl: '1000' }, 'such a field already');
    await save({ name: 'code' });
    const expiry = await client.hexpireTime('k', 'code');
    expect(expiry[0]).toBeLessThan(Infinity);
    await open('code');
    await save({ value: '2' });
    expect(await client.hexpireTime('k', 'code')).toEqual(expiry);
    await open('code');
    await save({ ttl: '' });
    expect(await client.httl('k', 'code')).toEqual([Infinity]);
    await open('name');
    await clickTwice(page, '#element-remove');
    await shows('#outcome').toBe('Removed.');
    expect(await client.hmget('k', 'name', 'code')).toEqual([null, '2']);
    await open('code');
    await client.hdel('k', 'code');
    await save({ value: '3' }, 'the field is gone');
  });

  it('creates keys, and edits a set and its TTL', async () => {
    await start(true, () => client.sadd('k', 'one'));
    await page.click('#edit-button');
    await page.fill('#edit-ttl', '1000');
    await save({});
    await open('one');
    await page.check('#element-name-hex');
    await save({ name: 'ff' });
    expect(await client.smembersBytes('k')).toEqual([Buffer.from([0xff])]);
    expect(await client.ttl('k')).toBeLessThanOrEqual(1_000_000);
    await open('\\xff');
    await clickTwice(page, '#element-remove');
    await shows('#keys').toBe('no keys');
    await page.click('#new-hash');
    await save({ key: 'h', name: 'f', value: 'v' });
    await page.click('#new-set');
    await save({ key: 'h', name: 'm' }, 'such a key already');
    await save({ key: 's' });
    expect([await client.hget('h', 'f'), await client.smembers('s')]).toEqual(['v', new Set('m')]);
  });

  it.each(['hash', 'set'])('pages and filters a large %s, read-only', async (type) => {
    const all = Array.from({ length: 10_000 }, (_, i) => `e${i}`);
    await start(false, () =>
      type === 'set' ? client.sadd('k', ...all) : client.hset('k', new Map(all.map((name) => [name, 1]))),
    );
    const first = await names();
    expect(await client.info('commandstats')).toMatch(/cmdstat_[hs]scan:calls=[12],/);
    await page.click('#element-next');
    await shows('#element-range').toBe('51 to 100');
    expect(new Set([...first, ...(await names())]).size).toBe(100);
    await page.click('#element-previous');
    await expect.poll(names).toEqual(first);
    // Stops the clock that limits a search, so that a slow machine finishes it too.
    await page.evaluate('void (performance.now = () => 0)');
    await page.fill('#element-pattern', 'e9999*');
    await page.keyboard.press('Enter');
    await expect.poll(names).toEqual(['e9999']);
    expect(await page.isDisabled('#element-next')).toBe(true);
    await open('e9999');
    for (const id of ['#element-save', '#element-remove', '#new-set']) expect(await page.isVisible(id), id).toBe(false);
  });
});
