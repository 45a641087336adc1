/** The page at /docs in a browser. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { EXAMPLES } from '../../src/http/browser/docs/examples.js';
import { describeBrowser, takePicture, useBrowser } from '../support/browser.js';
import { useHttpServer } from '../support/http-server.js';
import { auditPage } from '../support/page-audit.js';

describeBrowser('the docs page', () => {
  const browser = useBrowser();
  const http = useHttpServer();

  async function visit(): Promise<Page> {
    const { page } = await browser.visit(`${http().url}/docs`);
    await page.locator('#cluster').waitFor();
    return page;
  }

  /** Opens an operation with the keyboard. */
  async function open(page: Page, name: string) {
    const operation = page.locator('.operation').nth(Object.keys(EXAMPLES).indexOf(name));
    await operation.locator('summary').first().press('Enter');
    return operation;
  }

  it('groups all operations, each with a curl line that works', async () => {
    const page = await visit();
    expect(await page.locator('section h2').allTextContents()).toEqual(['Keys', 'Commands', 'Channels', 'Cluster']);
    const lines = await page.locator('.curl').allTextContents();
    expect(lines).toHaveLength(Object.keys(EXAMPLES).length);
    expect(lines[1]).toBe(`curl ${http().url}/v1/keys/example:user`);
    const script = lines
      .filter((line) => !line.includes(' -N '))
      .map((line) => `${line} -so /dev/null -w '%{http_code} '`);
    const { stdout } = await promisify(execFile)('bash', ['-e', '-c', script.join('\n')]);
    // This server is no cluster, which it finds only after it has accepted a request's form.
    expect(stdout).toMatch(/^(20\d ){16}404 (409 ){5}404 $/);
  });

  it('sends an edited request, shows the response and the forms, and passes the audit', async () => {
    browser.ignore(/status of 400/);
    const page = await visit();
    const put = await open(page, 'put /v1/keys/{key}');
    await put.getByLabel('Body').fill('{"name": "<b>O\'Hara</b>"}');
    expect(await put.locator('.curl').textContent()).toContain(`--data-raw '{"name": "<b>O'\\''Hara</b>"}'`);
    await put.getByLabel('Path').press('Enter');
    await put.getByText('201 Created').waitFor();
    const get = await open(page, 'get /v1/keys/{key}');
    await get.getByLabel('Path').press('Enter');
    await get.locator('.reply', { hasText: /ringshard-ttl: .*<b>O'Hara<\/b>/s }).waitFor();
    await open(page, 'get /v1/keys/{key}');
    const batch = await open(page, 'post /v1/keys:batch');
    expect(await batch.innerText()).toMatch(/"op": "set".*"ttl"\?: number \| string/s);
    await batch.getByLabel('Body').fill('{}');
    await batch.getByLabel('Path').press('Enter');
    await batch.getByText('400 Bad Request').waitFor();
    const inEachForm = async (form: string) => {
      await page.evaluate('scrollTo(0, 0)');
      await takePicture(page, `docs-${form}`);
    };
    expect(await auditPage(page, inEachForm)).toEqual([]);
  });

  it('writes the very key that was typed', async () => {
    const put = await open(await visit(), 'put /v1/keys/{key}');
    const client = http().server.client();
    await client.call('FLUSHALL');
    const keys = ['issue#42', 'App\\User', 'a/../b', './c', 'what?', 'tail ', 'a\tb'];
    for (const key of keys) {
      await put.getByLabel('Path').fill(`/v1/keys/${key}`);
      await put.getByLabel('Path').press('Enter');
      await expect.poll(() => client.call('EXISTS', key), { message: key }).toBe(1);
    }
    expect(await client.call('DBSIZE')).toBe(keys.length);
    await put.getByLabel('Path').fill('/v1/keys/..');
    await put.getByLabel('Path').press('Enter');
    await put.locator('.status', { hasText: 'cannot address' }).waitFor();
  });

  it('listens to a stream and a WebSocket until it is stopped, and asks before it changes the cluster', async () => {
    const page = await visit();
    const listeners = [await open(page, 'get /v1/channels/{channel}'), await open(page, 'get /v1/socket')];
    for (const listener of listeners) await listener.getByLabel('Path').press('Enter');
    const publish = async () => (await http().json('POST', '/v1/channels/example:news', { message: 'flash' })).body;
    await expect.poll(publish).toEqual({ receivers: 2 });
    for (const listener of listeners) {
      await listener.locator('.reply', { hasText: 'flash' }).waitFor();
      await listener.getByText('Stop', { exact: true }).press('Enter');
      await listener.getByText('Stopped').waitFor();
    }
    await expect.poll(publish).toEqual({ receivers: 0 });
    // Playwright dismisses the question.
    const remove = await open(page, 'post /v1/cluster/remove');
    await remove.getByLabel('Path').press('Enter');
    expect(await remove.locator('.status').textContent()).toBe('');
  });
});
