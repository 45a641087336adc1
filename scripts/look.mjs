/**
 * `npm run look -- FOLDER [SCENE | REPORT.html]...`: opens the pages in headless Chromium while their servers are under
 * load, audits them (test/support/page-audit.ts) and writes pictures to FOLDER. Exits with 1 if it finds a problem.
 */
import { mkdirSync } from 'node:fs';
import { launchChromium } from '../test/support/chromium.ts';
import { Camera } from './look/camera.mjs';
import { lookAtReport, SCENES } from './look/scenes.mjs';

const [folder, ...given] = process.argv.slice(2);
if (folder === undefined || given.some((name) => !Object.hasOwn(SCENES, name) && !name.endsWith('.html'))) {
  console.error(`usage: npm run look -- FOLDER [${Object.keys(SCENES).join(' | ')} | REPORT.html]...`);
  process.exit(2);
}
mkdirSync(folder, { recursive: true });
const browser = await launchChromium();
const camera = new Camera(browser, folder);
try {
  for (const name of given.length > 0 ? given : Object.keys(SCENES)) {
    await (name.endsWith('.html') ? lookAtReport(camera, name) : SCENES[name](camera));
  }
} finally {
  await browser.close();
  for (const problem of camera.problems) console.error(problem);
}
process.exitCode = camera.problems.length > 0 ? 1 : 0;
