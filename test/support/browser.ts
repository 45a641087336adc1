/**
 * Headless Chromium for page tests, one instance per file. The variable CHROMIUM names its executable. If it is
 * missing, `describeBrowser` skips its tests and prints why.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, BrowserContext, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, afterEach, describe, expect } from 'vitest';
import { EXECUTABLE, launchChromium, watchPage } from './chromium.js';

const hasBrowser = existsSync(EXECUTABLE);

/** Allows for a slow browser start on a busy machine. */
const TIMEOUT_MS = 90_000;

/** A block of tests that need a browser. */
export function describeBrowser(name: string, tests: () => void): void {
  if (!hasBrowser) console.log(`${name}: skipped, there is no browser at ${EXECUTABLE} (CHROMIUM names another)`);
  describe.skipIf(!hasBrowser)(name, { timeout: TIMEOUT_MS }, tests);
}

export interface Visitor {
  readonly context: BrowserContext;
  readonly page: Page;
}

/**
 * Call inside a describe block. Opens each page in its own context (cookies, storage). A test fails if a page logs or
 * throws an error, or requests anything from another host.
 */
export function useBrowser(): {
  visit(url: string, options?: BrowserContextOptions): Promise<Visitor>;
  /** Ignores matching problems in this test. */
  ignore(pattern: RegExp): void;
} {
  let browser: Promise<Browser> | undefined;
  const contexts: BrowserContext[] = [];
  const problems: string[] = [];
  const ignored: RegExp[] = [];
  afterEach(async () => {
    for (const context of contexts.splice(0)) await context.close();
    const patterns = ignored.splice(0);
    expect(problems.splice(0).filter((problem) => !patterns.some((pattern) => pattern.test(problem)))).toEqual([]);
  });
  afterAll(async () => (await browser)?.close());
  return {
    ignore: (pattern) => void ignored.push(pattern),
    async visit(url, options = {}) {
      browser ??= launchChromium();
      const context = await (await browser).newContext(options);
      contexts.push(context);
      const page = await context.newPage();
      watchPage(page, url, problems);
      await page.goto(url);
      return { context, page };
    },
  };
}

/**
 * Fails if the page is wider than its window. If PICTURES names a folder, also saves a screenshot there, after waiting
 * `richerAfterMs` so that the charts have more data.
 */
export async function takePicture(page: Page, name: string, richerAfterMs = 0): Promise<void> {
  const folder = process.env.PICTURES;
  if (folder !== undefined) {
    await page.waitForTimeout(richerAfterMs);
    await page.screenshot({ path: join(folder, `${name}.png`) });
  }
  expect(await page.evaluate('document.documentElement.scrollWidth - document.documentElement.clientWidth')).toBe(0);
}

/** Presses a button, and then answers its question. */
export async function clickTwice(page: Page, selector: string): Promise<void> {
  await page.click(selector);
  await page.click(selector);
}
