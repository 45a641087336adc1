/**
 * The pages of src/http/browser, as the build has bundled them. The paths hold from src and from dist alike.
 */
import { readFileSync } from 'node:fs';

export const DASHBOARD_PAGE = readFileSync(new URL('../../../dist/browser/dashboard.html', import.meta.url), 'utf8');
export const CHAT_PAGE = readFileSync(new URL('../../../dist/browser/chat.html', import.meta.url), 'utf8');
export const DOCS_PAGE = readFileSync(new URL('../../../dist/browser/docs.html', import.meta.url), 'utf8');
