/** The key browser changes only what was edited, and refuses if another client has changed that meanwhile. */
import type { Client, EmbeddedServer } from 'ringshard';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { clickTwice, describeBrowser, useBrowser, type Visitor } from '../support/browser.js';
import { startHttpServer } from '../support/http-server.js';

describeBrowser('edits in the key browser', () => {
  let server: EmbeddedServer;
  let client: Client;
  let page: Visitor['page'];
  const { visit } = useBrowser();
  beforeAll(async () => {
    ({ server } = await startHttpServer({ shards: 2, httpWrites: true }));
    client = server.client();
  });
  afterAll(() => server.close());

  /** Commands are separated by semicolons. Resolves to the last one's reply. */
  async function run(lines: string): Promise<unknown> {
    let reply: unknown;
    for (const line of lines.split('; ')) reply = await client.call(...(line.split(' ') as [string]));
    return reply;
  }
  const shows = (selector: string) => expect.poll(() => page.locator(selector).innerText(), { timeout: 20_000 });
  const choose = (key: string) => page.locator('#keys').getByRole('button', { name: key, exact: true }).click();

  async function visitPage(): Promise<void> {
    ({ page } = await visit(server.httpUrl as string));
    await page.locator('#new').waitFor();
  }
  /** Shows the key `k` anew, after these commands have filled the empty database. */
  async function show(lines: string): Promise<void> {
    await run(`FLUSHALL; ${lines}`);
    await page.locator('#pattern').press('Enter');
    await page.evaluate("document.querySelector('#facts').textContent = ''");
    await choose('k');
    await shows('#facts').toMatch(/^k · /);
  }
  async function save(inputs: Record<string, string>): Promise<void> {
    for (const [id, text] of Object.entries(inputs)) await page.fill(`#${id}`, text);
    await page.keyboard.press('Control+Enter');
  }

  const STRING = 'SET k 10';
  const TAGGED = 'CACHE.SET k old PX 500000 STALE 9000 MCFLAGS 4 OUTDATED TAGS red';
  const DOCUMENT = 'JSON.SET k $ {"a":1}';
  const HASH = 'HSET k f 1 g 2';
  const SET = 'SADD k a';
  const LIST = 'RPUSH k a b a c a';
  const SORTED = 'ZADD k 0.1 a';
  const STREAM = 'XADD k 1-0 f v; XADD k 2-0 f w; XGROUP CREATE k g 0; XREADGROUP GROUP g c COUNT 1 STREAMS k >';
  const [KEY, ADD, FIELD] = ['#edit-button', '#element-add', '#element-rows button >> nth=0'];
  const ROW = '#ordered-rows button >> nth=0';
  const THIRD = '#ordered-rows button >> nth=2';
  const GROUP = '#group-rows button; #group-edit';
  const PENDING = '#group-rows button; #pending-rows button';

  /** `action` has the inputs to fill in before saving, or is a button that asks a question. */
  type Edit = readonly [content: string, clicks: string, meanwhile: string, action: Record<string, string> | string];

  /** Resolves to the key's dump and expiry just before the action. */
  async function edit([content, clicks, meanwhile, action]: Edit): Promise<unknown> {
    await show(content);
    for (const selector of clicks.split('; ').filter(Boolean)) await page.click(selector);
    if (clicks !== '') await page.locator('form.edit:visible').waitFor();
    await run(meanwhile);
    const before = await stateOfKey();
    await (typeof action === 'string' ? clickTwice(page, action) : save(action));
    return before;
  }
  const stateOfKey = async () => [await client.callBytes('DUMP', 'k'), await run('PEXPIRETIME k')];

  const OUTDATED: Edit[] = [
    [STRING, KEY, 'INCRBY k 5', { 'edit-value': '11' }],
    [STRING, KEY, 'APPEND k 5', { 'edit-value': '11', 'edit-ttl': '50' }],
    [STRING, KEY, 'DEL k; HSET k f v', { 'edit-ttl': '50' }],
    [STRING, KEY, 'EXPIRE k 900', { 'edit-ttl': '50' }],
    [STRING, KEY, 'DEL k', { 'edit-value': '11' }],
    [STRING, '', 'SET k 20', '#delete'],
    [DOCUMENT, KEY, 'JSON.SET k $.b 2', { 'edit-value': '{"a": 3}' }],
    [DOCUMENT, '', 'JSON.SET k $.b 2', '#delete'],
    [HASH, FIELD, 'HSET k f 5', { 'element-value': '2' }],
    [HASH, FIELD, 'HEXPIRE k 900 FIELDS 1 f', { 'element-ttl': '50' }],
    [HASH, FIELD, 'HSET k f 5', '#element-remove'],
    [HASH, ADD, 'DEL k', { 'element-name': 'h' }],
    [HASH, '', 'HSET k h 3', '#delete'],
    [SET, FIELD, 'SADD k z; SREM k a', { 'element-name': 'b' }],
    [SET, FIELD, 'SET k text', '#element-remove'],
    [LIST, THIRD, 'LPOP k 2', { 'item-0': 'edited' }],
    [LIST, THIRD, 'LPOP k 2; RPUSH k d a', { 'item-0': 'edited' }],
    [LIST, THIRD, 'LPOP k 2', '#item-remove'],
    [SORTED, ROW, 'ZINCRBY k 1 a', { 'item-1': '7' }],
    [SORTED, ROW, 'ZINCRBY k 1 a', { 'item-0': 'b' }],
    [SORTED, ROW, 'ZINCRBY k 1 a', '#item-remove'],
    [STREAM, ROW, 'XDEL k 2-0', '#item-remove'],
    [STREAM, GROUP, 'XREADGROUP GROUP g c STREAMS k >', { 'item-0': '0' }],
    [STREAM, GROUP, 'XREADGROUP GROUP g c STREAMS k >', '#item-remove'],
    [STREAM, PENDING, 'XCLAIM k g other 0 1-0', {}],
  ];

  it.each([...new Set(OUTDATED.map(([content]) => content))])('refuses outdated edits after %s', async (content) => {
    await visitPage();
    page.on('dialog', (dialog) => dialog.accept());
    for (const one of OUTDATED.filter(([own]) => own === content)) {
      const before = await edit(one);
      await shows('#outcome').toMatch(/meanwhile|is gone/);
      expect(await stateOfKey(), JSON.stringify(one)).toEqual(before);
    }
  });

  const NARROW: [Edit, read: string, expected: unknown][] = [
    [[STRING, KEY, 'INCRBY k 5', { 'edit-ttl': '50' }], 'GET k', '15'],
    [[STRING, KEY, 'PEXPIREAT k 9000000000000', { 'edit-value': '' }], 'PEXPIRETIME k', 9e12],
    [['CACHE.SET k old TAGS red', KEY, 'PING', { 'edit-value': 'new' }], 'CACHE.ENTRY k', ['new', 0, 0, 0, ['red']]],
    [[TAGGED, KEY, 'PING', { 'edit-ttl': '50' }], 'CACHE.ENTRY k', ['old', 4, 9000, 1, ['red']]],
    [[TAGGED, KEY, 'PING', { 'edit-value': 'n' }], 'CACHE.ENTRY k', ['n', 4, 9000, 1, ['red']]],
    [[TAGGED, KEY, 'PEXPIREAT k 9000000000000', { 'edit-value': 'n' }], 'PEXPIRETIME k', 9e12],
    [[DOCUMENT, KEY, 'JSON.SET k $.b 2', { 'edit-ttl': '50' }], 'JSON.GET k', '{"a":1,"b":2}'],
    [[HASH, FIELD, 'HSET k g 5', { 'element-value': '9' }], 'HMGET k f g', ['9', '5']],
    [[HASH, FIELD, 'HSET k f 5', { 'element-ttl': '50' }], 'HGET k f', '5'],
    [[SET, FIELD, 'PEXPIREAT k 9000000000000', { 'element-name': 'b' }], 'PEXPIRETIME k', 9e12],
    [[LIST, THIRD, 'PING', '#item-remove'], 'LRANGE k 0 -1', ['a', 'b', 'c', 'a']],
    [[SORTED, ROW, 'ZADD k 2 z', { 'item-0': 'b' }], 'ZMSCORE k a b z', [null, 0.1, 2]],
    [['ZADD k -inf a', ROW, 'PING', { 'item-1': '1e21' }], 'ZSCORE k a', 1e21],
    [[STREAM, GROUP, 'XADD k 3-0 f x', { 'item-0': '3-0' }], 'XREADGROUP GROUP g c STREAMS k >', null],
  ];

  it.each([...new Set(NARROW.map(([[, clicks]]) => clicks))])('changes only what was edited at %s', async (clicks) => {
    await visitPage();
    for (const [one, read, expected] of NARROW.filter(([[, own]]) => own === clicks)) {
      await edit(one);
      await shows('#outcome').toMatch(/^(Saved|Removed)\.$/);
      expect(await run(read), JSON.stringify(one)).toEqual(expected);
    }
  });

  it('keeps the bytes when their notation is switched', async () => {
    await visitPage();
    const bytes = Buffer.from('one\r\n\\x41 \xff', 'latin1');
    await show(STRING);
    await client.set('k', bytes);
    await choose('k');
    await shows('#value').toContain('one');
    await page.click(KEY);
    await page.uncheck('#edit-hex');
    expect(await page.inputValue('#edit-value')).toBe('one\\x0d\n\\x5cx41 \\xff');
    await save({ 'edit-value': `${await page.inputValue('#edit-value')}!` });
    await shows('#outcome').toBe('Saved.');
    expect(await client.getBytes('k')).toEqual(Buffer.concat([bytes, Buffer.from('!')]));
    await show(HASH);
    await page.click(FIELD);
    await page.check('#element-value-hex');
    expect(await page.inputValue('#element-value')).toBe('31');
    await page.fill('#element-value', '3');
    await page.click('#element-value-hex');
    await shows('#outcome').toContain('no sequence of hexadecimal bytes');
    expect(await page.isChecked('#element-value-hex')).toBe(true);
  });

  it('takes no double click for an answer', async () => {
    await visitPage();
    const writes: string[] = [];
    page.on('request', (request) => void (request.url().includes('/edit') && writes.push(request.url())));
    for (const [content, row, button] of [
      [STRING, undefined, '#delete'],
      [HASH, FIELD, '#element-remove'],
      [LIST, ROW, '#item-remove'],
    ] as const) {
      await show(content);
      if (row !== undefined) await page.click(row);
      await page.dblclick(button);
      await shows(button).toMatch(/^Really/);
    }
    await page.click('#item-remove');
    await shows('#outcome').toBe('Removed.');
    expect(writes).toHaveLength(1);
  });

  it('asks before it discards an edit, and creates no key without a name', async () => {
    await visitPage();
    await show(`SET other 1; ${STRING}`);
    await page.click(KEY);
    await page.fill('#edit-value', 'typed');
    // Playwright dismisses a question that nobody handles.
    await choose('other');
    await page.click('#new-list');
    expect([await page.isVisible('#edit'), await page.inputValue('#edit-value')]).toEqual([true, 'typed']);
    page.on('dialog', (dialog) => dialog.accept());
    for (const [button, inputs] of [
      ['#new', { 'edit-value': 'v' }],
      ['#new-json', { 'edit-value': '1' }],
      ['#new-set', { 'element-name': 'm' }],
      ['#new-list', { 'item-1': 'e' }],
    ] as const) {
      await page.click(button);
      await save(inputs);
      await shows('#outcome').toBe('the key needs a name');
    }
    expect(await run('DBSIZE')).toBe(2);
  });
});
