/** Channels over HTTP for users who may use only some of them. */
import { afterEach, describe, expect, it } from 'vitest';
import { EventClient } from '../../../support/event-client.js';
import { type HttpServer, startHttpServer } from '../../../support/http-server.js';
import { waitFor } from '../../../support/wait.js';
import { WebClient } from '../../../support/web-client.js';

const undo: (() => unknown)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

const ADA = { Authorization: `Basic ${Buffer.from('ada:pw').toString('base64')}` };

async function start(): Promise<HttpServer> {
  const http = await startHttpServer({ user: 'ada on >pw +@all ~* resetchannels &news:*' });
  undo.push(() => http.server.close());
  return http;
}

async function web({ url }: HttpServer, path = '/v1/socket', headers: Record<string, string> = ADA) {
  const client = await WebClient.open(url + path, { headers });
  undo.push(() => client.close());
  return client;
}

async function events({ url }: HttpServer, path: string) {
  const client = await EventClient.open(url + path, ADA);
  undo.push(() => client.close());
  return client;
}

describe('a user who may use some channels', () => {
  it('publishes and listens to those, and to no others', async () => {
    const http = await start();
    expect((await http.ask('POST', '/v1/channels/news:a', 'x', ADA)).status).toBe(200);
    const refused = await http.ask('POST', '/v1/channels/other', 'x', ADA);
    expect([refused.status, refused.text]).toEqual([403, expect.stringContaining('NOPERM')]);
    expect((await events(http, '/v1/channels/news:a')).response.statusCode).toBe(200);
    expect((await events(http, '/v1/channels/other')).response.statusCode).toBe(403);
    expect((await events(http, '/v1/channels?pattern=*')).response.statusCode).toBe(403);
    await expect(web(http, '/v1/channels/other')).rejects.toThrow('403');
    const client = await web(http);
    expect(await client.ask({ type: 'subscribe', channels: ['other'] })).toMatchObject({ status: 403 });
    expect(await client.ask({ type: 'publish', channel: 'other', message: 'x' })).toMatchObject({ status: 403 });
    expect(await client.ask({ type: 'subscribe', channels: ['news:a'] })).toMatchObject({ channels: 1 });
  });

  it('has the same restrictions with a ticket', async () => {
    const http = await start();
    const { ticket } = JSON.parse((await http.ask('POST', '/v1/tickets', undefined, ADA)).text) as { ticket: string };
    const client = await web(http, `/v1/socket?ticket=${ticket}`, {});
    expect(await client.ask({ type: 'subscribe', channels: ['other'] })).toMatchObject({ status: 403 });
  });

  it('is disconnected when a channel is revoked or the user is deleted', async () => {
    const http = await start();
    const redis = http.server.client();
    const [stays, goes] = [await events(http, '/v1/channels/news:a'), await events(http, '/v1/channels/news:b')];
    await redis.call('ACL', 'SETUSER', 'ada', 'resetchannels', '&news:a');
    await waitFor(() => goes.isClosed);
    expect(stays.isClosed).toBe(false);
    const socket = await web(http);
    const { ticket } = JSON.parse((await http.ask('POST', '/v1/tickets', undefined, ADA)).text) as { ticket: string };
    await redis.call('ACL', 'DELUSER', 'ada');
    await waitFor(() => stays.isClosed && socket.closeCode !== undefined);
    // A revoked ticket falls back to the default user, who is unrestricted here.
    await web(http, `/v1/socket?ticket=${ticket}`, {});
  });
});

describe('the chat room', () => {
  it("requires access to the room's channel", async () => {
    const http = await start();
    const ada = await web(http, '/chat/socket');
    expect(await ada.ask({ type: 'enter', room: 'lobby', name: 'ada' })).toMatchObject({ type: 'error', status: 403 });
    const anybody = await web(http, '/chat/socket', {});
    expect(await anybody.ask({ type: 'enter', room: 'lobby', name: 'ben' })).toMatchObject({ people: ['ben'] });
  });
});
