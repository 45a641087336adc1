/** A static shell with a part that is rendered for each request, from the cached price. */
import { notFound } from 'next/navigation';
import { Suspense } from 'react';
import { PRODUCTS, priceOf } from '../../prices';

async function Total({ params, searchParams }) {
  const [{ product }, { count = 1 }] = await Promise.all([params, searchParams]);
  if (!PRODUCTS.includes(product)) notFound();
  return <output>{count * (await priceOf(product))}</output>;
}

export default function Page({ params, searchParams }) {
  return (
    <p>
      Total:{' '}
      <Suspense fallback="...">
        <Total params={params} searchParams={searchParams} />
      </Suspense>
    </p>
  );
}
