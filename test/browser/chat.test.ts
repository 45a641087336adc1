/** The chat page in real browsers: several users, light and dark themes, wide and narrow windows. */
import type { Page } from 'playwright-core';
import { afterEach, expect, it } from 'vitest';
import { describeBrowser, takePicture, useBrowser, type Visitor } from '../support/browser.js';
import { type HttpOptions, type HttpServer, startHttpServer } from '../support/http-server.js';
import { auditPage } from '../support/page-audit.js';

const WIDE = { width: 1000, height: 700 };

describeBrowser('the chat room', () => {
  let http: HttpServer | undefined;
  // Hooks run in reverse order, so the pages close before the server.
  afterEach(() => http?.server.close());
  const browser = useBrowser();

  async function start(options: HttpOptions = {}): Promise<HttpServer> {
    http = await startHttpServer(options);
    return http;
  }

  async function enter(name: string, room = 'lobby', options = {}): Promise<Visitor> {
    const visitor = await browser.visit(`${http?.url}/chat#${room}`, { viewport: WIDE, ...options });
    await visitor.page.fill('#name', name);
    await visitor.page.press('#name', 'Enter');
    await visitor.page.locator('#door').waitFor({ state: 'hidden' });
    return visitor;
  }

  async function say(page: Page, text: string): Promise<void> {
    await page.fill('#text', text);
    await page.press('#text', 'Enter');
  }

  const message = (page: Page, text: string) => page.locator('.message', { hasText: text });
  const names = (page: Page) => page.locator('#people li').allTextContents();

  it('exchanges messages between two users and escapes HTML', async () => {
    await start();
    const [ada, bob] = [await enter('Ada'), await enter('Bob')];
    const silence = bob.page.locator('.notice', { hasText: 'Nobody has said anything yet.' });
    await silence.waitFor();
    await say(ada.page, 'Hello, is anybody here?');
    await message(bob.page, 'Hello, is anybody here?').waitFor();
    expect(await silence.count()).toBe(0);
    await say(bob.page, '<img src=x onerror="document.title=1"> & <b>bold</b>');
    await message(ada.page, '<img src=x onerror="document.title=1"> & <b>bold</b>').waitFor();
    expect(await ada.page.locator('#log img, #log b b').count()).toBe(0);
    expect(await ada.page.title()).toBe('lobby - ringshard chat');
    expect([await names(ada.page), await names(bob.page)]).toEqual([['Ada', 'Bob'], ['Ada', 'Bob']]); // biome-ignore format: short
    expect(await message(ada.page, 'Hello').getAttribute('class')).toContain('own');
    expect(await message(bob.page, 'Hello').getAttribute('class')).not.toContain('own');
    expect(await ada.page.evaluate('document.activeElement.id')).toBe('text');
  });

  it('isolates rooms and shows history to later arrivals', async () => {
    await start();
    const [ada, eve] = [await enter('Ada', 'tea'), await enter('Eve', 'garden')];
    await say(ada.page, 'in the tea room');
    await message(ada.page, 'in the tea room').waitFor();
    await say(eve.page, 'in the garden');
    await message(eve.page, 'in the garden').waitFor();
    expect(await message(eve.page, 'tea room').count()).toBe(0);
    await eve.page.locator('#rooms a', { hasText: 'tea' }).click();
    await message(eve.page, 'in the tea room').waitFor();
    expect(await message(eve.page, 'in the garden').count()).toBe(0);
    await ada.page.locator('.notice', { hasText: 'Eve has come.' }).waitFor();
    expect([await eve.page.locator('#title').textContent(), await names(eve.page)]).toEqual(['tea', ['Ada', 'Eve']]);
  });

  it('announces a departure and frees the name', async () => {
    await start();
    const [ada, bob] = [await enter('Ada'), await enter('Bob')];
    const other = await browser.visit(`${http?.url}/chat`, { viewport: WIDE });
    await other.page.fill('#name', 'ada');
    await other.page.click('#enter');
    await other.page.locator('#trouble', { hasText: 'Somebody in lobby is called ada already.' }).waitFor();
    await ada.context.close();
    await bob.page.locator('.notice', { hasText: 'Ada is gone.' }).waitFor();
    expect(await names(bob.page)).toEqual(['Bob']);
    await other.page.click('#enter');
    await bob.page.locator('.notice', { hasText: 'ada has come.' }).waitFor();
    await bob.page.click('#leave');
    await other.page.locator('.notice', { hasText: 'Bob is gone.' }).waitFor();
    await bob.page.locator('#door').waitFor();
  });

  it('reconnects after a server restart and remembers the name', async () => {
    const { server, url } = await start();
    const { page } = await enter('Ada');
    await say(page, 'before');
    await message(page, 'before').waitFor();
    browser.ignore(/ERR_CONNECTION_REFUSED|WebSocket connection/);
    await server.close();
    await page.locator('#status', { hasText: 'Trying again' }).waitFor();
    expect(await page.isDisabled('#text')).toBe(true);
    await start({ httpPort: Number(new URL(url).port) });
    await page.locator('#text:enabled').waitFor();
    await say(page, 'after');
    await message(page, 'after').waitFor();
    await page.reload();
    expect([await page.inputValue('#name'), await page.inputValue('#room')]).toEqual(['Ada', 'lobby']);
  });

  it('delivers or marks each of many quick messages', async () => {
    await start();
    const { page } = await enter('Ada');
    const texts = Array.from({ length: 12 }, (_, i) => `quick ${i}`);
    // In one task, so that the limit is reached on a slow machine too.
    await page.evaluate(`for (const text of ${JSON.stringify(texts)}) {
      document.querySelector('#text').value += text;
      document.querySelector('#say').requestSubmit();
    }`);
    const shown = () => page.locator('.message p, #unsent .failed p').allTextContents();
    await expect.poll(async () => (await shown()).sort()).toEqual(texts.toSorted());
    expect(await page.innerText('#unsent')).toContain('Not sent: not so fast');
    expect(await page.inputValue('#text')).toBe('');
    expect(await auditPage(page, (form) => takePicture(page, `chat-unsent-${form}`))).toEqual([]);
  });

  it('marks a message while the link is dead, until the server confirms it', async () => {
    await start();
    const { page } = await enter('Ada');
    await page.evaluate(`const { send } = WebSocket.prototype;
      const held = [];
      WebSocket.prototype.send = function (text) { held.push(() => send.call(this, text)); };
      window.revive = () => held.forEach((one) => one());`);
    await say(page, 'into the void');
    await page.locator('#unsent .failed', { hasText: /into the void\s*Not confirmed/ }).waitFor();
    await page.evaluate('revive()');
    await message(page, 'into the void').waitFor();
    await page.locator('#unsent li').waitFor({ state: 'detached' });
  });

  it('asks for the password once and connects with a ticket', async () => {
    await start({ requirepass: 'secret' });
    const httpCredentials = { username: 'default', password: 'secret' };
    const { page } = await enter('Ada', 'lobby', { httpCredentials });
    await say(page, 'let in');
    await message(page, 'let in').waitFor();
  });

  it('has rooms, links, several lines, an unread count and a way back, and passes the audit', async () => {
    await start();
    const bob = (await enter('Bob', 'tea')).page;
    const { page } = await browser.visit(`${http?.url}/chat`);
    await page.getByRole('button', { name: 'tea' }).press('Enter');
    expect(await auditPage(page, (form) => takePicture(page, `chat-door-${form}`))).toEqual([]);
    await page.fill('#name', 'Ada Lovelace');
    await page.press('#name', 'Enter');
    await page.locator('#text:enabled').waitFor();
    await page.keyboard.type('one');
    await page.keyboard.press('Shift+Enter');
    await page.keyboard.type('two\n');
    expect(await message(bob, 'two').locator('p').innerText()).toBe('one\ntwo');

    const hide = (isHidden: boolean) =>
      page.evaluate(`Object.defineProperty(document, 'hidden', { value: ${isHidden}, configurable: true });
        document.dispatchEvent(new Event('visibilitychange'))`);
    await hide(true);
    await say(bob, `A long word: ${'x'.repeat(120)}`);
    await say(
      bob,
      'See (https://example.org/a?b=1), https://example.org/c_(d). Not javascript:alert(1) or http://[. Try #garden!',
    );
    await expect.poll(() => page.title()).toBe('(2) tea - ringshard chat');
    await hide(false);
    expect(await page.title()).toBe('tea - ringshard chat');
    const links = await page.evaluate("[...document.querySelectorAll('#log a')].map((a) => a.getAttribute('href'))");
    expect(links).toEqual(['https://example.org/a?b=1', 'https://example.org/c_(d)', '#garden']);
    const inEachForm = async (form: string) => {
      await takePicture(page, `chat-${form}`);
      expect(await page.evaluate("document.querySelector('#say').getBoundingClientRect().bottom <= innerHeight")).toBe(
        true,
      );
    };
    expect(await auditPage(page, inEachForm)).toEqual([]);

    await page.locator('#log a', { hasText: '#garden' }).press('Enter');
    await page.locator('#rooms [aria-current]', { hasText: 'garden' }).waitFor();
    expect(await page.locator('#rooms a').allTextContents()).toEqual(['lobby', 'garden', 'tea']);
    await page.goBack();
    await message(page, 'two').waitFor();
    await page.goBack();
    await page.locator('#door').waitFor();
    await expect.poll(() => names(bob)).toEqual(['Bob']);
    expect([await page.title(), await page.getByText('Dashboard').getAttribute('href')]).toEqual([
      'ringshard chat',
      './',
    ]);
  });
});
