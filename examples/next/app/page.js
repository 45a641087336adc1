/** A static page. A change of the price reaches it in all processes. */
import { updateTag } from 'next/cache';
import { priceOf, savePrice } from './prices';

async function changePrice(form) {
  'use server';
  await savePrice('lamp', Number(form.get('price')));
  updateTag('price:lamp');
}

export default async function Page() {
  return (
    <form action={changePrice}>
      <p>
        A lamp costs <output>{await priceOf('lamp')}</output>. <a href="/order/lamp?count=2">Order two</a>
      </p>
      <label>
        New price <input name="price" type="number" min="1" required />
      </label>
      <button type="submit">Save</button>
    </form>
  );
}
