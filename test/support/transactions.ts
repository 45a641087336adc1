/** Short notation for conversations with a Stack. */
import type { Stack } from './stack.js';
import type { TestClient } from './test-client.js';

/** Sends inline requests, separated by semicolons. */
export function send(client: TestClient, lines: string): void {
  client.send(Buffer.from(`${lines.replaceAll('; ', '\r\n')}\r\n`));
}

/** What has arrived, with spaces for line ends. */
export function heard(client: TestClient): string {
  return client.takeBytes().toString('latin1').replaceAll('\r\n', ' ').trimEnd();
}

/** Returns a function that sends requests and resolves to their replies. */
export function speaker(stack: Stack, client: TestClient = stack.connect()): (lines: string) => Promise<string> {
  return async (lines) => {
    send(client, lines);
    await stack.settle();
    return heard(client);
  };
}
