/** Starts headless Chromium, for tests and scripts. The variable CHROMIUM names its executable. */
import { type Browser, chromium, type Page } from 'playwright-core';

export const EXECUTABLE = process.env.CHROMIUM ?? '/usr/bin/chromium';
const ARGS = [
  ...['--headless', '--no-sandbox', '--disable-gpu', '--no-first-run', '--disable-background-networking'],
  ...['--disable-component-update', '--disable-sync'],
];

export function launchChromium(): Promise<Browser> {
  return chromium.launch({ executablePath: EXECUTABLE, args: ARGS });
}

/** Adds to `problems` whenever the page logs or throws an error, or asks a host other than that of `url`. */
export function watchPage(page: Page, url: string, problems: string[]): void {
  const { host } = new URL(url);
  page.on('console', (message) => {
    if (message.type() === 'error') problems.push(`the page logs: ${message.text()}`);
  });
  page.on('pageerror', (error) => problems.push(`the page fails: ${error.message}`));
  const note = (asked: string) => {
    if (!asked.startsWith('data:') && new URL(asked).host !== host) problems.push(`the page asks for ${asked}`);
  };
  page.on('request', (request) => note(request.url()));
  page.on('websocket', (socket) => note(socket.url()));
}
