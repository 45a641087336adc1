/** Lists, sorted sets and streams in the dashboard's key browser. */
import type { Client, EmbeddedServer } from 'ringshard';
import { afterEach, expect, it } from 'vitest';
import { clickTwice, describeBrowser, takePicture, useBrowser, type Visitor } from '../support/browser.js';
import { startHttpServer } from '../support/http-server.js';

describeBrowser('ordered types in the dashboard', () => {
  let server: EmbeddedServer;
  let client: Client;
  let page: Visitor['page'];
  afterEach(() => server.close());
  const { visit } = useBrowser();

  /** Opens the key `k`, after adding 120 elements. */
  async function start(width: number, add: (i: number) => Promise<unknown>): Promise<void> {
    const started = await startHttpServer({ httpWrites: true });
    server = started.server;
    client = server.client();
    await Promise.all(Array.from({ length: 120 }, (_, i) => add(i)));
    ({ page } = await visit(started.url, { viewport: { width, height: 1000 }, timezoneId: 'Europe/Berlin' }));
    await page.click('#keys button');
  }
  const shows = (selector: string) => expect.poll(() => page.locator(selector).innerText(), { timeout: 20_000 });
  const top = () => shows('#ordered-rows tr:first-child');
  const open = (row: number) => page.locator('#ordered-rows button').nth(row).click();
  async function go(target: string): Promise<void> {
    await page.fill('#ordered-target', target);
    await page.keyboard.press('Enter');
  }
  async function save(inputs: readonly string[], outcome = 'Saved.'): Promise<void> {
    for (const [i, text] of inputs.entries()) await page.fill(`#item-${i}`, text);
    await page.keyboard.press('Control+Enter');
    await shows('#outcome').toContain(outcome);
  }
  async function remove(): Promise<void> {
    await clickTwice(page, '#item-remove');
    await shows('#outcome').toBe('Removed.');
  }
  async function picture(name: string): Promise<void> {
    await page.evaluate("document.querySelector('#facts').parentElement.scrollIntoView()");
    await takePicture(page, `dashboard-${name}`);
  }

  it('edits the right element of a list that repeats, unless it has shifted', async () => {
    await start(380, (i) => client.rpush('k', i % 2 === 0 ? 'same' : `<b>${i}`));
    await open(2);
    await remove();
    await open(1);
    await picture('list');
    await save(['new']);
    expect(await client.lrange('k', 0, 2)).toEqual(['same', 'new', '<b>3']);
    await open(0);
    await client.lpop('k');
    await save(['newer'], 'has changed');
    await page.keyboard.press('Escape');
    await page.click('#element-add');
    await page.check('#item-0-hex');
    await save(['ff']);
    await shows('#ordered-range').toBe('101 to 119 of 119');
    await page.selectOption('#ordered-order', 'Tail first');
    await top().toBe('118\t\\xff');
    await go('-2');
    await top().toBe('117\t<b>119');
  });

  it('ranks, finds and edits members, unless it is read-only', async () => {
    await start(1200, (i) => client.zadd('k', { [`player:${i}`]: i * 1.5 }));
    await top().toBe('1\tplayer:119\t178.5');
    await go('15');
    await top().toBe('110\tplayer:10\t15');
    await open(0);
    await save(['player:3'], 'such a member already');
    await save(['ada', 'inf']);
    await top().toBe('1\tada\tInfinity');
    await open(1);
    await picture('sorted-set');
    await save(['player:119', '-1']);
    expect(await client.zmscore('k', 'player:10', 'player:119')).toEqual([null, -1]);
    await page.click('#new-zset');
    await save(['fresh', 'a', '2']);
    await top().toBe('1\ta\t2');
    await client.call('CONFIG', 'SET', 'http-writes', 'no');
    await page.locator('#new-zset').waitFor({ state: 'hidden' });
    await open(0);
    expect(await page.locator('#item button:visible').allInnerTexts()).toEqual(['Close']);
  });

  it('shows entries with their times, and groups with their backlog', async () => {
    const idOf = (minute: number) => `${Date.UTC(2024, 0, 1, 0, minute)}-0`;
    await start(1200, (i) => client.xadd('k', { event: 'order', user: `user:${i}` }, { id: idOf(i) }));
    await top().toContain('2024-01-01 02:59:00.000');
    await page.click('#ordered-next');
    await top().toContain('user:69');
    await page.click('#ordered-previous');
    await top().toContain('user:119');
    await go('2024-01-01 01:30');
    await top().toContain('user:30');
    await page.click('#group-add');
    await save(['mailers', '0']);
    await client.xreadGroup('mailers', 'worker-1', { k: '>' }, { count: 3 });
    await client.call('XNACK', 'k', 'mailers', 'FAIL', 'IDS', 1, idOf(2));
    await page.click('#group-rows button');
    await shows('#group-rows').toBe(`mailers\t1\t3\t117\t${idOf(2)}`);
    await shows('#pending-rows').toContain('released');
    await picture('stream');
    await page.click('#pending-rows button');
    await page.click('#item-save');
    await shows('#consumer-rows').toContain('worker-1\t1');
    await page.click('#element-add');
    await page.click('#item-more');
    await save(['*', 'a', '1', 'b', '2']);
    await top().toMatch(/a:.1 b:.2/);
    await open(0);
    await remove();
    await shows('#facts').toContain('120 entries');
    await page.click('#group-edit');
    await remove();
    expect(await client.xinfoGroups('k')).toEqual([]);
  });
});
