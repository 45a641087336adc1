/** The chat page in real browsers: several users, light and dark themes, wide and narrow windows. */
import type { Page } from 'playwright-core';
import { afterEach, expect, it } from 'vitest';
import { describeBrowser, takePicture, useBrowser, type Visitor } from '../support/browser.js';
import { type HttpOptions, type HttpServer, startHttpServer } from '../support/http-server.js';

const WIDE = { width: 1000, height: 700 };
const NARROW = { width: 400, height: 720 };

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
    return enterBy(await browser.visit(`${http?.url}/chat#${room}`, { viewport: WIDE, ...options }), name);
  }

  async function enterBy(visitor: Visitor, name: string): Promise<Visitor> {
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

  it('asks for the password once and connects with a ticket', async () => {
    await start({ requirepass: 'secret' });
    const httpCredentials = { username: 'default', password: 'secret' };
    const { page } = await enter('Ada', 'lobby', { httpCredentials });
    await say(page, 'let in');
    await message(page, 'let in').waitFor();
  });

  it('fits the viewport in light, dark and narrow layouts', async () => {
    await start();
    const forms = [
      { name: 'light', colorScheme: 'light', viewport: WIDE },
      { name: 'dark', colorScheme: 'dark', viewport: WIDE },
      { name: 'narrow', colorScheme: 'light', viewport: NARROW },
    ] as const;
    const visitors: Visitor[] = [];
    for (const { name, ...options } of forms) {
      const door = await browser.visit(`${http?.url}/chat`, options);
      await takePicture(door.page, `chat-door-${name}`);
      visitors.push(await enterBy(door, `Reader ${name}`));
    }
    const [ada, bob] = [await enter('Ada Lovelace'), await enter('Bob', 'another-room')];
    await bob.page.close();
    await say(ada.page, 'Good morning! Has anybody tried the new build?');
    await say(visitors[0]?.page as Page, `A long word: ${'x'.repeat(120)}`);
    await say(
      visitors[1]?.page as Page,
      'It starts in some tens of milliseconds here, and the dashboard shows it. '.repeat(3),
    );
    for (const [i, { name }] of forms.entries()) {
      const { page } = visitors[i] as Visitor;
      await message(page, 'It starts in').waitFor();
      await takePicture(page, `chat-${name}`);
      const { innerHeight, bottom } = await page.evaluate<{ innerHeight: number; bottom: number }>(
        '({ innerHeight, bottom: document.querySelector("#say").getBoundingClientRect().bottom })',
      );
      expect(bottom).toBeLessThanOrEqual(innerHeight);
    }
  });
});
