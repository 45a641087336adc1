/** Files stand for the database that all processes share. */
import { readFile, writeFile } from 'node:fs/promises';
import { cacheLife, cacheTag } from 'next/cache';

export const PRODUCTS = ['lamp', 'desk'];

export async function priceOf(product) {
  'use cache';
  cacheLife('max');
  cacheTag(`price:${product}`);
  return await readFile(`${product}.price`, 'utf8').catch(() => '30');
}

export async function savePrice(product, price) {
  if (!PRODUCTS.includes(product) || !(price > 0)) throw new Error('expected a product and its price');
  await writeFile(`${product}.price`, String(price));
}
