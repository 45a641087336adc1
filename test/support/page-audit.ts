/**
 * What every page must satisfy, in light and dark, 1280 and 390 pixels wide: no error, no sideways scrolling, WCAG AA
 * contrast of all visible text, and controls that have a label, take the keyboard's focus and show it.
 *
 *   const { page } = await visit(url);
 *   expect(await auditPage(page)).toEqual([]);
 *
 * Only what is shown is checked, so open folded parts first. Text on a canvas is not measured. Errors from before the
 * call are the caller's to watch (`watchPage`, as `useBrowser` does).
 */
import type { Page } from 'playwright-core';
import { watchPage } from './chromium.js';
import { PROBE } from './page-probe.js';

const FORMS = [
  { colorScheme: 'light', width: 1280, height: 900 },
  { colorScheme: 'dark', width: 1280, height: 900 },
  { colorScheme: 'dark', width: 390, height: 844 },
  { colorScheme: 'light', width: 390, height: 844 },
] as const;

/** Two frames: one for the page's resize handlers, one for what they draw. */
const SETTLED = 'new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))';

/**
 * Returns the problems, each once, with the first form that has it. `inEachForm` gets a name such as `dark-390`, for
 * pictures or further checks. The page is left light and narrow.
 */
export async function auditPage(page: Page, inEachForm?: (form: string) => Promise<unknown>): Promise<string[]> {
  const errors: string[] = [];
  const forms = new Map<string, string>();
  watchPage(page, page.url(), errors);
  await page.evaluate(PROBE);
  for (const [i, { colorScheme, width, height }] of FORMS.entries()) {
    const form = `${colorScheme}-${width}`;
    await page.setViewportSize({ width, height });
    await page.emulateMedia({ colorScheme });
    await page.evaluate(SETTLED);
    await inEachForm?.(form);
    // After the walk the browser also shows the focus that a script gives.
    const unreached = i === 0 ? await walkByTab(page) : [];
    const found = await page.evaluate<string[]>('pageProbe.inspect()');
    for (const problem of [...unreached, ...found, ...errors.splice(0)]) forms.set(problem, forms.get(problem) ?? form);
  }
  return [...forms].map(([problem, form]) => `${form}: ${problem}`);
}

/** Presses Tab until every control has had the focus. Scrolling boxes are stops too, hence the spare rounds. */
async function walkByTab(page: Page): Promise<string[]> {
  let unreached = await page.evaluate<string[]>('pageProbe.startWalk()');
  const presses = unreached.length + 2;
  for (let round = 0; round < 3 && (round === 0 || unreached.length > 0); round++) {
    await Promise.all(Array.from({ length: presses }, () => page.keyboard.press('Tab')));
    unreached = await page.evaluate<string[]>('pageProbe.unreached()');
  }
  await page.evaluate('pageProbe.endWalk()');
  return unreached;
}
