/** Operations on a register, over each protocol. Every value is written once, so a value is as good as a version. */
import type { RegisterInput, RegisterOutput } from '../../linearizable/models.js';
import type { Random } from '../../random.js';
import { mapped, type Outcome } from './outcome.js';
import type { Session } from './session.js';

export interface RegisterOperation {
  readonly input: RegisterInput;
  readonly perform: () => Promise<Outcome<RegisterOutput>>;
}

/** Values are single words. */
type Make = (session: Session, key: string, value: string) => Promise<RegisterOperation> | RegisterOperation;

const get =
  (perform: (session: Session, key: string) => Promise<Outcome<RegisterOutput>>): Make =>
  (session, key) => ({ input: { op: 'get' }, perform: () => perform(session, key) });

const set =
  (perform: (session: Session, key: string, value: string) => Promise<Outcome<unknown>>): Make =>
  (session, key, value) => ({
    input: { op: 'set', value },
    perform: async () => mapped(await perform(session, key, value), () => true),
  });

const respGet = get(async (session, key) => mapped(await session.resp('GET', key), textOf));
const respSet = set((session, key, value) => session.resp('SET', key, value));
const respDelete: Make = (session, key) => ({
  input: { op: 'delete' },
  perform: async () => mapped(await session.resp('DEL', key), () => true),
});
const respSwap: Make = (session, key, value) => ({
  input: { op: 'swap', value },
  perform: async () => mapped(await session.resp('SET', key, value, 'GET'), textOf),
});
const respSetNew: Make = (session, key, value) => ({
  input: { op: 'cas', expected: null, value },
  perform: async () => mapped(await session.resp('SET', key, value, 'NX'), (reply) => reply === 'OK'),
});
const memcachedGet = get(async (session, key) =>
  mapped(await session.memcached(`get ${key}\r\n`), (answer) => valueIn(answer)?.value ?? null),
);
const memcachedSet = set((session, key, value) => session.memcached(`set ${key} 0 0 ${value.length}\r\n${value}\r\n`));

/** Runs `gets`, then `cas`. Only the `cas` is recorded. */
const memcachedCas: Make = async (session, key, value) => {
  const seen = await session.memcached(`gets ${key}\r\n`);
  const found = seen.kind === 'known' ? valueIn(seen.value) : undefined;
  if (found === undefined) return memcachedGet(session, key, value);
  const request = `cas ${key} 0 0 ${value.length} ${found.cas}\r\n${value}\r\n`;
  return {
    input: { op: 'cas', expected: found.value, value },
    perform: async () => mapped(await session.memcached(request), (answer) => answer === 'STORED\r\n'),
  };
};
const httpGet = get(async (session, key) => {
  const outcome = await session.http('GET', `/v1/keys/${key}`);
  return mapped(outcome, ({ status, body }) => (status === 404 ? null : body));
});
const httpSet = set((session, key, value) => session.http('PUT', `/v1/keys/${key}`, value));
const httpCas: Make = async (session, key, value) => {
  const seen = await session.http('GET', `/v1/keys/${key}`);
  if (seen.kind !== 'known' || seen.value.etag === null) return httpGet(session, key, value);
  const headers = { 'If-Match': seen.value.etag };
  return {
    input: { op: 'cas', expected: seen.value.body, value },
    perform: async () =>
      mapped(await session.http('PUT', `/v1/keys/${key}`, value, headers), ({ status }) => status === 204),
  };
};

const BY_RESP: readonly Make[] = [respGet, respGet, respSet, respDelete, respSwap, respSetNew];
const ALL: readonly Make[] = [
  ...BY_RESP,
  ...[memcachedGet, memcachedSet, memcachedCas, memcachedCas],
  ...[httpGet, httpSet, httpCas],
];

export function registerOperation(
  random: Random,
  session: Session,
  key: string,
  value: string,
): Promise<RegisterOperation> | RegisterOperation {
  return random.pick(session.database === 0 ? ALL : BY_RESP)(session, key, value);
}

/** A plain GET. */
export function readRegister(session: Session, key: string): Promise<Outcome<RegisterOutput>> {
  return (respGet(session, key, '') as RegisterOperation).perform();
}

function textOf(reply: string | number | null): string | null {
  return reply === null ? null : String(reply);
}

/** Parses a reply to `get` or `gets`. */
function valueIn(answer: string): { readonly value: string; readonly cas: string } | undefined {
  const match = /^VALUE \S+ \d+ \d+(?: (\d+))?\r\n(.*)\r\nEND\r\n$/.exec(answer);
  return match === null ? undefined : { value: match[2] as string, cas: match[1] ?? '' };
}
