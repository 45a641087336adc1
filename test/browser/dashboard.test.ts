/** The dashboard in a real browser: mouse, keyboard only, dark theme and phone layout. */
import type { EmbeddedServer } from 'ringshard';
import { afterEach, expect, it } from 'vitest';
import { describeBrowser, takePicture, useBrowser, type Visitor } from '../support/browser.js';
import { type HttpOptions, startHttpServer } from '../support/http-server.js';
import { sleep } from '../support/wait.js';

type Page = Visitor['page'];

describeBrowser('dashboard', () => {
  const undo: (() => unknown)[] = [];
  afterEach(async () => {
    for (const step of undo.splice(0).reverse()) await step();
  });
  // Hooks run in reverse order, so the pages close before the server.
  const { visit, ignore } = useBrowser();

  async function start(options: HttpOptions = {}): Promise<{ readonly server: EmbeddedServer; readonly url: string }> {
    const { server, url } = await startHttpServer({ shards: 2, maxmemory: '64mb', ...options });
    undo.push(() => server.close());
    await fill(server);
    return { server, url };
  }

  /** A gentle load until the test ends. */
  function load(server: EmbeddedServer): void {
    const client = server.client();
    let isOver = false;
    const run = async () => {
      for (let turn = 0; !isOver; turn += 4) {
        const calls: Promise<unknown>[] = [];
        for (let i = 0; i < 10; i++) calls.push(client.get(i < 6 ? 'user:1' : `item:${(turn + i) % 50}`));
        calls.push(client.incr('visits'));
        calls.push(client.set(`session:${turn % 200}`, 'x'.repeat(100 + (turn % 50)), { ttl: 2000 }));
        if (turn % 40 === 0) calls.push(client.keys());
        await Promise.all(calls);
        await sleep(20);
      }
    };
    const done = run();
    // No call may be in flight when the server closes.
    undo.push(() => {
      isOver = true;
      return done;
    });
  }

  const shown = (page: Page, selector: string) => page.locator(selector).innerText();
  const showsSoon = (page: Page, selector: string) => expect.poll(() => shown(page, selector));
  const choose = (page: Page, key: string) => page.locator('#keys button', { hasText: key }).click();

  it('says whether more memory would help, once it knows', async () => {
    const { server, url } = await start({
      maxmemory: '16mb',
      maxmemoryPolicy: 'allkeys-lru',
      maxmemoryCompression: false,
    });
    const { page } = await visit(url);
    await showsSoon(page, '#curve-advice').toMatch(/^Too few look-ups/);
    const client = server.client();
    for (let i = 0; i < 6000; i++) await client.set(`page:${i}`, 'x'.repeat(4000));
    for (let i = 0; i < 6000; i++) await client.get(`page:${i}`);
    await page.reload();
    await showsSoon(page, '#curve-advice').toMatch(/^With twice the memory, 0 % of look-ups would miss/);
    expect(await shown(page, '#curve .today')).toContain('16 MiB, today');
    const heights = await page
      .locator('#curve .column')
      .evaluateAll((all) => all.map(({ clientHeight }) => clientHeight));
    expect([heights.length, heights[0], heights[4], heights]).toEqual([5, 121, 1, heights.toSorted((a, b) => b - a)]);
    await page.locator('#fullness').scrollIntoViewIfNeeded();
    await takePicture(page, 'dashboard-curve');
  });

  it('updates its tiles and charts under load', async () => {
    const { server, url } = await start();
    const { page } = await visit(url, { viewport: { width: 1400, height: 900 } });
    load(server);
    await showsSoon(page, '#tile-commands').toMatch(/^[1-9][\d.,]* ?k?\/s/);
    const total = () => shown(page, '#costly');
    const before = await total();
    await expect.poll(total).not.toBe(before);
    await page.locator('#speed').scrollIntoViewIfNeeded();
    await showsSoon(page, '#throughput .legend').toMatch(/get[\s\S]*\/s/);
    await showsSoon(page, '#latency .legend').toMatch(/p99[\s\S]*\d ?(µs|ms|s)/);
    expect(await page.locator('#speed canvas').count()).toBe(5);
    await showsSoon(page, '#hottest tr:first-child').toMatch(/user:1[\s\S]*\/s[\s\S]*%/);
    await showsSoon(page, '#biggest tr:first-child').toMatch(/document[\s\S]*KiB/);
    expect(await page.locator('#shards tr').count()).toBe(2);
    await page.locator('#biggest button', { hasText: 'document' }).click();
    await showsSoon(page, '#facts').toMatch(/^document · string/);
    await page.evaluate('scrollTo(0, 0)');
    await takePicture(page, 'dashboard-light', 3000);
    await page.locator('#pattern').scrollIntoViewIfNeeded();
    await takePicture(page, 'dashboard-light-keys');
    await page.locator('footer').scrollIntoViewIfNeeded();
    await takePicture(page, 'dashboard-light-end');
  });

  it('finds keys and picks a suitable view for each value', async () => {
    const { server, url } = await start();
    const client = server.client();
    await client.call('PFADD', 'visitors', 'a', 'b', 'c');
    await client.call('BF.MADD', 'seen', 'a', 'b');
    await client.call('GEOADD', 'cities', -58.38, -34.6, 'Buenos Aires');
    await client.call('ZADD', 'due', Date.UTC(2030, 0, 2), 'job');
    const registers = await client.call('DUMP', 'visitors');
    const { page } = await visit(url, { timezoneId: 'UTC' });
    await page.fill('#pattern', 'user:*');
    await page.press('#pattern', 'Enter');
    await expect.poll(() => page.locator('#keys button').allInnerTexts()).toEqual(['user:1']);
    await choose(page, 'user:1');
    await showsSoon(page, '#value').toContain('"name": "Ada"');
    expect(await shown(page, '#facts')).toMatch(
      /^user:1 · string · embstr · 31 B long · .* of memory · expires in 59 min$/,
    );
    await page.fill('#pattern', '');
    await page.press('#pattern', 'Enter');
    const views = {
      visitors: ['distinct', 'about 3 distinct'],
      visits: ['number', '1,234,567'],
      bytes: ['hex', '00 ff 80 41'],
      text: ['text', 'plain words'],
    };
    for (const [key, [view, text]] of Object.entries(views)) {
      await choose(page, key);
      await showsSoon(page, '#facts').toContain(key);
      await showsSoon(page, '#value').toContain(text);
      expect(await page.locator('#views input:checked').inputValue()).toBe(view);
    }
    expect(await page.locator('#views input[value=json]').isHidden()).toBe(true);
    await choose(page, 'seen');
    await showsSoon(page, '#facts').toMatch(/^seen · MBbloom-- · raw · 2 items · .* of memory/);
    await choose(page, 'bytes');
    await showsSoon(page, '#facts').toContain('bytes');
    await page.check('#views input[value=text]');
    expect(await shown(page, '#value')).toBe(String.raw`\x00\xff\x80A`);
    await page.check('#views input[value=bits]');
    expect(await shown(page, '#value')).toMatch(/^11 of 32 bits are set\s+0 {2}········ ■■■■■■■■ ■······· ·■·····■/);
    // A binary key.
    await choose(page, '\\xff\\x00');
    await showsSoon(page, '#value').toContain('strange');
    // A long value is shown in part.
    await choose(page, 'document');
    await showsSoon(page, '#value').toContain('293 KiB in all');
    await choose(page, 'cities');
    await showsSoon(page, '#ordered-rows').toMatch(/as a place: 34.60000\sS, 58.38000\sW/);
    await choose(page, 'due');
    await showsSoon(page, '#ordered-rows').toContain('as a time: 2030-01-02 00:00:00');
    expect(await client.call('DUMP', 'visitors')).toEqual(registers);
  });

  it('ignores stale responses that arrive late', async () => {
    const { url } = await start();
    const { page } = await visit(url);
    const found = page.locator('#keys button');
    await expect.poll(() => found.count()).toBe(6);
    /** Delays the next command until the returned function is called. */
    const holdNext = async () => {
      let release = () => {};
      const released = new Promise<void>((resolve) => {
        release = resolve;
      });
      const asked = page.waitForRequest('**/dashboard/commands*');
      await page.route('**/dashboard/commands*', (route) => released.then(() => route.continue()), { times: 1 });
      return async () => {
        const request = await asked;
        release();
        await (await request.response())?.finished();
      };
    };
    /** A round trip through page and server ensures that earlier responses have been handled. */
    let rounds = 0;
    const anotherRound = async () => {
      await page.fill('#line', `ECHO ${++rounds}`);
      await page.press('#line', 'Enter');
      await showsSoon(page, '#output').toBe(String(rounds));
    };
    const search = async (pattern: string) => {
      await page.fill('#pattern', pattern);
      await page.press('#pattern', 'Enter');
    };
    const everything = await holdNext();
    await search('*');
    await search('user:*');
    await expect.poll(() => found.allInnerTexts()).toEqual(['user:1']);
    await everything();
    await anotherRound();
    expect(await found.allInnerTexts()).toEqual(['user:1']);
    await search('');
    await expect.poll(() => found.count()).toBe(6);
    const visits = await holdNext();
    await choose(page, 'visits');
    await choose(page, 'text');
    await showsSoon(page, '#value').toBe('plain words');
    await visits();
    await anotherRound();
    expect(await shown(page, '#facts')).toContain('text');
  });

  it('splits a command line as redis-cli does', async () => {
    const { url } = await start();
    const { page } = await visit(url);
    const answers = [
      [String.raw`ECHO "a\x41\n\"b\""`, 'aA\n"b"'],
      [String.raw`ECHO 'it\'s \n'`, String.raw`it's \n`],
      ['ECHO "open', 'a quote is missing'],
      [String.raw`ECHO "\xff\x00z"`, String.raw`\xff\x00z`],
    ] as const;
    for (const [line, answer] of answers) {
      await page.fill('#line', line);
      await page.press('#line', 'Enter');
      await showsSoon(page, '#output').toContain(answer);
    }
  });

  it('explains why statistics are unavailable', async () => {
    const { server, url } = await start({ requirepass: 'secret' });
    await server.client().call('ACL', 'SETUSER', 'reader', 'on', '>word', '~*', '+get');
    ignore(/403/);
    const { page } = await visit(url, { httpCredentials: { username: 'reader', password: 'word' } });
    await showsSoon(page, '#trouble').toContain("User reader has no permissions to run the 'info' command");
  });

  it('is read-only without http-writes', async () => {
    const { server, url } = await start();
    const { page } = await visit(url);
    await page.fill('#line', 'GET "user:1"');
    await page.press('#line', 'Enter');
    await showsSoon(page, '#output').toContain('Ada');
    await page.fill('#line', 'SET user:1 gone');
    await page.press('#line', 'Enter');
    await showsSoon(page, '#output').toContain('only reading is allowed');
    await page.press('#line', 'ArrowUp');
    await page.press('#line', 'ArrowUp');
    expect(await page.inputValue('#line')).toBe('GET "user:1"');
    await choose(page, 'text');
    await showsSoon(page, '#value').toBe('plain words');
    for (const id of ['#new', '#edit-button', '#delete']) expect(await page.locator(id).isVisible(), id).toBe(false);
    expect(await server.client().get('user:1')).toContain('Ada');
  });

  it('creates, edits and deletes keys by keyboard with http-writes', async () => {
    const { server, url } = await start({ httpWrites: true });
    const client = server.client();
    const { page } = await visit(url);
    const { keyboard } = page;
    await page.locator('#new').waitFor();
    /** Presses Tab until an element has the focus. */
    const tabTo = async (id: string) => {
      for (let i = 0; i < 60; i++) {
        if ((await page.evaluate('document.activeElement.id')) === id) return;
        await keyboard.press('Tab');
      }
      throw new Error(`Tab does not lead to ${id}`);
    };
    await keyboard.press('/');
    expect(await page.evaluate('document.activeElement.id')).toBe('pattern');
    await keyboard.type('nothing*');
    await keyboard.press('Enter');
    await showsSoon(page, '#keys').toBe('no keys');
    await tabTo('new');
    await keyboard.press('Enter');
    await keyboard.type('fresh');
    await keyboard.press('Tab');
    await keyboard.type('first');
    await keyboard.press('Control+Enter');
    await showsSoon(page, '#outcome').toBe('Saved.');
    expect(await client.get('fresh')).toBe('first');
    await tabTo('edit-button');
    await keyboard.press('Enter');
    await keyboard.press('Control+A');
    await keyboard.type('second');
    await tabTo('edit-ttl');
    await keyboard.type('1000');
    await keyboard.press('Enter');
    await showsSoon(page, '#facts').toMatch(/expires in \d+ min/);
    expect(await client.get('fresh')).toBe('second');
    // An unchanged TTL field keeps the expiry.
    await page.locator('#edit-button').press('Enter');
    await keyboard.press('Control+A');
    await keyboard.type('third');
    await keyboard.press('Control+Enter');
    await expect.poll(() => client.get('fresh')).toBe('third');
    expect(await client.call('TTL', 'fresh')).toBeGreaterThan(60);
    await showsSoon(page, '#value').toBe('third');
    await tabTo('delete');
    await keyboard.press('Enter');
    expect(await client.get('fresh')).toBe('third');
    await keyboard.press('Enter');
    await showsSoon(page, '#facts').toBe('fresh is deleted');
    expect(await client.get('fresh')).toBe(null);
    // Tab to the key list and open a key.
    await keyboard.press('/');
    await keyboard.press('Control+A');
    await keyboard.type('user:*');
    await keyboard.press('Enter');
    await expect.poll(() => page.locator('#keys button').allInnerTexts()).toEqual(['user:1']);
    for (let i = 0; i < 3; i++) await keyboard.press('Tab');
    await keyboard.press('Enter');
    await showsSoon(page, '#facts').toContain('user:1');
  });

  it('creates, shows and edits a JSON document, and describes a large one', async () => {
    ignore(/status of 400/);
    const { server, url } = await start({ httpWrites: true });
    const client = server.client();
    await client.jsonSet(
      'large',
      Array.from({ length: 30_000 }, (_, i) => i),
    );
    const { page } = await visit(url);
    const save = async (text: string) => {
      await page.fill('#edit-value', text);
      await page.click('#edit button:has-text("Save")');
    };
    await page.click('#new-json');
    await page.fill('#edit-key', 'doc');
    await page.fill('#edit-ttl', '900');
    await save('{"id": 9007199254740993, "name": "Zoë"');
    await showsSoon(page, '#outcome').toContain('invalid JSON at offset');
    await save('{"id": 9007199254740993, "name": "Zoë"}');
    await showsSoon(page, '#value').toBe('{\n  "id": 9007199254740993,\n  "name": "Zoë"\n}');
    await page.click('#edit-button');
    await save((await page.inputValue('#edit-value')).replace('Zoë', 'Ada'));
    await showsSoon(page, '#facts').toMatch(/^doc · ReJSON-RL · raw · 36 B long · .* expires in/);
    expect(await client.call('JSON.GET', 'doc')).toBe('{"id":9007199254740993,"name":"Ada"}');
    await choose(page, 'large');
    await showsSoon(page, '#value').toContain('The array has 30,000 elements');
    await showsSoon(page, '#edit-button').toBe('Edit TTL');
  });

  it('edits binary values as hex', async () => {
    const { server, url } = await start({ httpWrites: true });
    const { page } = await visit(url, { viewport: { width: 1400, height: 900 } });
    await choose(page, 'bytes');
    await page.click('#edit-button');
    expect(await page.inputValue('#edit-value')).toBe('00 ff 80 41');
    await page.fill('#edit-value', 'zz');
    await page.click('#edit button:has-text("Save")');
    await showsSoon(page, '#outcome').toContain('hexadecimal');
    await page.locator('#outcome').scrollIntoViewIfNeeded();
    await takePicture(page, 'dashboard-editor');
    await page.fill('#edit-value', '00ff 80 42');
    await page.click('#edit button:has-text("Save")');
    await showsSoon(page, '#outcome').toBe('Saved.');
    expect(await server.client().call('BITCOUNT', 'bytes')).toBe(11);
    expect(await shown(page, '#value')).toContain('00 ff 80 42');
  });

  it('follows the dark color scheme and fits a phone', async () => {
    const { server, url } = await start({ httpWrites: true });
    load(server);
    const dark = await visit(url, { colorScheme: 'dark', viewport: { width: 1100, height: 900 } });
    await showsSoon(dark.page, '#hottest tr:first-child').toContain('user:1');
    const [ground, ink] = (await dark.page.evaluate(
      '(({ backgroundColor, color }) => [backgroundColor, color].map((c) => Math.max(...c.match(/\\d+/g).map(Number))))(getComputedStyle(document.body))',
    )) as [number, number];
    expect(ground).toBeLessThan(40);
    expect(ink).toBeGreaterThan(220);
    await takePicture(dark.page, 'dashboard-dark', 2000);

    const phone = await visit(url, { viewport: { width: 400, height: 800 }, hasTouch: true });
    await showsSoon(phone.page, '#hottest tr:first-child').toContain('user:1');
    await takePicture(phone.page, 'dashboard-phone');
    for (const [name, key] of [
      ['json', 'user:1'],
      ['hex', 'bytes'],
      ['long', 'document'],
    ] as const) {
      await phone.page.locator('#keys button', { hasText: key }).tap();
      await showsSoon(phone.page, '#facts').toContain(key);
      await phone.page.locator('#facts').scrollIntoViewIfNeeded();
      await takePicture(phone.page, `dashboard-phone-${name}`);
    }
    await phone.page.tap('#new');
    await takePicture(phone.page, 'dashboard-phone-editor');
    await phone.page.tap('#inside summary');
    await phone.page.locator('#shards').scrollIntoViewIfNeeded();
    await takePicture(phone.page, 'dashboard-phone-shards');
  });

  it('stops polling while hidden', async () => {
    const { url } = await start();
    const { page } = await visit(url);
    await showsSoon(page, '#tile-memory').toMatch(/^\d/);
    await page.evaluate(
      "Object.defineProperty(document, 'hidden', { get: () => true, configurable: true }); document.dispatchEvent(new Event('visibilitychange'))",
    );
    let asked = 0;
    page.on('request', () => asked++);
    // A visible page polls once a second. A poll in flight may still finish.
    const askedMeanwhile = async () => {
      const before = asked;
      await page.waitForTimeout(1500);
      return asked - before;
    };
    await expect.poll(askedMeanwhile).toBe(0);
    asked = 0;
    await page.evaluate("delete document.hidden; document.dispatchEvent(new Event('visibilitychange'))");
    await expect.poll(() => asked).toBeGreaterThan(1);
  });
});

async function fill(server: EmbeddedServer): Promise<void> {
  const client = server.client();
  await client.set('user:1', '{"name":"Ada","tags":["a","b"]}', { ttl: '1h' });
  await client.set('visits', '1234567');
  await client.set('text', 'plain words');
  await client.set('bytes', Buffer.from([0, 0xff, 0x80, 0x41]));
  await client.set(Buffer.from([0xff, 0]), 'strange');
  await client.set('document', 'lorem ipsum '.repeat(25_000));
}
