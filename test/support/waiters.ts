/** Blocked clients of a real server. */
import { plain, type RawClient, request, type Word } from './raw-client.js';
import { waitFor } from './wait.js';

export async function blockedClients(admin: RawClient): Promise<number> {
  return Number(/blocked_clients:(\d+)/.exec(String(await admin.call('INFO', 'clients')))?.[1]);
}

/** Sends a request and waits until it blocks. Returns a function that waits for its reply. */
export async function block(admin: RawClient, client: RawClient, line: string): Promise<() => Promise<unknown>> {
  const before = await blockedClients(admin);
  client.send(request(...line.split(' ')));
  await waitFor(async () => (await blockedClients(admin)) > before);
  return async () => plain(await client.reply());
}

/** Repeats a pop that replies a key and an element, until `isDone`. Adds the elements to `taken`. */
export async function consume(client: RawClient, pop: Word[], taken: string[], isDone: () => boolean): Promise<void> {
  while (!isDone()) {
    const reply = await client.callWith(pop);
    if (Array.isArray(reply)) taken.push(reply[1]);
    else if (reply !== null) throw new Error(String(reply));
  }
}
