/** Flows over HTTP: the REST API, and Upstash's protocol. The peers get the same commands in Redis's protocol. */
import { once } from 'node:events';
import { Agent, type IncomingMessage, request } from 'node:http';
import { finished } from 'node:stream/promises';
import type { Words } from '../support/resp-client.js';
import { connect, type Family, type Flow, type Input, repeating } from './flow.js';
import { TOKEN } from './targets.js';

type Commands = (own: string) => Words[];
type Request = (own: string) => readonly [method: string, path: string, body?: string | object | undefined];

function over(way: 'http' | 'upstash', name: string, requestOf: Request, same: Commands, first?: Commands): Flow {
  const prepare: Flow['prepare'] = async (worker) => {
    if (first !== undefined) await (await connect(worker))(...first(worker.own));
    const agent = worker.opened.adopt(new Agent({ keepAlive: true }), (one) => one.destroy());
    const [method, path, body] = requestOf(worker.own);
    const json = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const headers = {
      ...(typeof body === 'object' && { 'content-type': json }),
      // As @upstash/redis sends them.
      ...(way === 'upstash' && { authorization: `Bearer ${TOKEN}`, 'upstash-encoding': 'base64' }),
    };
    const options = { agent, host: '127.0.0.1', port: worker.target.ports[way], method, path, headers };
    const text = typeof body === 'object' ? JSON.stringify(body) : body;
    return async () => {
      const [response] = (await once(request(options).end(text), 'response')) as [IncomingMessage];
      await finished(response.resume());
      if ((response.statusCode as number) >= 300) throw new Error(`the status was ${response.statusCode}`);
    };
  };
  return { way, name, prepare, asRedis: repeating(same, first) };
}

const upstash = (name: string, path: string, commands: Commands, first?: Commands): Flow =>
  over('upstash', name, (own) => ['POST', path, path === '/' ? commands(own)[0] : commands(own)], commands, first);

function ofValue({ value }: Input): Flow[] {
  const set: Commands = (own) => [['SET', own, value, 'EX', 60]];
  const get: Commands = (own) => [['GET', own]];
  return [
    over('http', 'GET', (own) => ['GET', `/v1/keys/${own}`], get, set),
    over('http', 'PUT', (own) => ['PUT', `/v1/keys/${own}?ttl=60`, value], set),
    over('http', 'a command', (own) => ['POST', '/v1/commands', get(own)[0]], get, set),
    upstash('GET', '/', get, set),
    upstash('SET', '/', set),
  ];
}

function ofCount({ value, names }: Input): Flow[] {
  const fields = Object.fromEntries(names.map((name) => [name, value]));
  const hash: Commands = (own) => [['HSET', own, ...Object.entries(fields).flat()]];
  const all: Commands = (own) => [['HGETALL', own]];
  const sets: Commands = (own) => names.map((name) => ['SET', `${own}:${name}`, value]);
  return [
    over('http', 'GET of a hash', (own) => ['GET', `/v1/keys/${own}`], all, hash),
    over(
      'http',
      'PUT of a hash',
      (own) => ['PUT', `/v1/keys/${own}?type=hash`, fields],
      (own) => [['DEL', own], ...hash(own)],
    ),
    over(
      'http',
      'PATCH of a field of a hash',
      (own) => ['PATCH', `/v1/keys/${own}`, { seen: 'now' }],
      (own) => [['HSET', own, 'seen', 'now']],
      hash,
    ),
    upstash('HGETALL', '/', all, hash),
    upstash('a pipeline of GETs', '/pipeline', (own) => names.map((name) => ['GET', `${own}:${name}`]), sets),
    upstash('a pipeline of SETs', '/pipeline', sets),
  ];
}

export const HTTP_FLOWS: Family = { ofValue, ofCount };
