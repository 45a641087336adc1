/** Reads a Redis Cluster's nodes and slot assignment with CLUSTER NODES. */
import type { Address } from '../../shared/dialer.js';
import { Dialer } from '../../shared/dialer.js';
import type { Target } from '../plan/target.js';
import { commandText, handshakeOf } from '../worker/handshake.js';
import type { Topology } from '../worker/messages.js';
import { CannotRun, type WaitLimit } from './probe.js';

const SLOTS = 16384;
/** Marks a slot that no node serves. */
const NO_NODE = 0xffff;
/** Size limit of the reply, in bytes. */
const REPLY_MAX = 4 * 1024 * 1024;

/** Without a cluster: one node. */
export function singleNode(address: Address): Topology {
  return { nodes: [address], slots: new Uint16Array(0) };
}

/** Asks the nodes one after the other until one answers. */
export async function findTopology(target: Target, known: readonly Address[], waitLimit: WaitLimit): Promise<Topology> {
  let failure: Error | undefined;
  for (const address of known) {
    try {
      return parseNodes(await askNodes(target, address, waitLimit), address);
    } catch (error) {
      failure = error as Error;
    }
  }
  throw new CannotRun(`can't read the cluster's nodes: ${failure?.message ?? 'no node is known'}`);
}

function askNodes(target: Target, address: Address, { timeoutMs, signal }: WaitLimit): Promise<string> {
  const { bytes, requests } = handshakeOf({ ...target, database: 0, resp: 2 });
  return new Promise((resolve, reject) => {
    const socket = new Dialer(target.tls).dialUntil(signal, address);
    let text = '';
    const end = (settle: () => void) => {
      clearTimeout(timer);
      socket.destroy();
      settle();
    };
    const timer = setTimeout(() => end(() => reject(new Error('no reply in time'))), timeoutMs);
    socket.setEncoding('latin1');
    socket.on('error', (error) => end(() => reject(error)));
    socket.on('close', () => end(() => reject(new Error('the server closed the connection'))));
    socket.on('data', (data) => {
      text += data;
      const reply = replyAfter(text, requests);
      if (reply instanceof Error) end(() => reject(reply));
      else if (reply !== undefined) end(() => resolve(reply));
      else if (text.length > REPLY_MAX) end(() => reject(new Error('a reply that is too long')));
    });
    socket.write(Buffer.concat([bytes, Buffer.from(commandText(['CLUSTER', 'NODES']))]));
  });
}

/** The bulk string that follows `lines` one-line replies, or undefined if it is incomplete. */
function replyAfter(text: string, lines: number): string | Error | undefined {
  let at = 0;
  for (; lines >= 0; lines--) {
    const end = text.indexOf('\r\n', at);
    if (end < 0) return undefined;
    const line = text.slice(at, end);
    if (line.startsWith('-')) return new Error(line.slice(1));
    at = end + 2;
    if (lines > 0) continue;
    const length = Number(/^[$=](\d+)$/.exec(line)?.[1] ?? Number.NaN);
    if (Number.isNaN(length)) return new Error(`not a reply to CLUSTER NODES: ${line.slice(0, 60)}`);
    return text.length < at + length + 2 ? undefined : text.slice(at, at + length);
  }
  return undefined;
}

/**
 * Parses lines such as `07c37df 127.0.0.1:30004@31004,host master - 0 1426238317239 4 connected 0-5460
 * [5461->-e7d1eec]`. A node that does not know its own host gets that of `asked`.
 */
export function parseNodes(text: string, asked: Address): Topology {
  const nodes: Address[] = [];
  // Each node lists the cluster in a different order. Sorting keeps node indexes stable.
  const lines = text.split('\n').sort();
  const slots = new Uint16Array(SLOTS).fill(NO_NODE);
  for (const line of lines) {
    const [, where = '', flags = '', , , , , , ...ranges] = line.trim().split(' ');
    const states = flags.split(',');
    // `fail?` is only one node's suspicion, so such a node still counts.
    if (!states.includes('master') || states.includes('fail') || states.includes('noaddr')) continue;
    const address = /^(.*):(\d+)(?:@|$)/.exec(where.split(',')[0] ?? '');
    const served = ranges.map(readRange).filter((range) => range !== undefined);
    if (address === null || served.length === 0) continue;
    for (const [first, last] of served) slots.fill(nodes.length, first, last + 1);
    nodes.push({ host: address[1] || asked.host, port: Number(address[2]) });
  }
  const covered = slots.reduce((sum, node) => sum + Number(node !== NO_NODE), 0);
  if (covered < SLOTS) throw new Error(`the cluster serves only ${covered} of ${SLOTS} slots`);
  return { nodes, slots };
}

/** Parses `5461-10922` or `7`. Returns undefined for a migrating slot (`[93->-id]`). */
function readRange(text: string): readonly [number, number] | undefined {
  const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(text) ?? [];
  return first === undefined || Number(last) >= SLOTS ? undefined : [Number(first), Number(last)];
}
