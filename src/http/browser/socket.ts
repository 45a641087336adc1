/** Opens the server's WebSockets from a page. */

/** A page cannot set a WebSocket's headers, so it authenticates with a ticket. `address` is an HTTP address. */
export async function openSocket(address: URL, signal: AbortSignal | null = null): Promise<WebSocket> {
  const answer = await fetch('v1/tickets', { method: 'POST', signal });
  const { ticket, detail }: { ticket: string; detail?: string } = await answer.json();
  if (!answer.ok) throw new Error(detail);
  const url = new URL(address);
  url.protocol = url.protocol.replace('http', 'ws');
  url.searchParams.set('ticket', ticket);
  return new WebSocket(url);
}
