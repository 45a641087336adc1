/** A server with one connection, and the time and CPU time of what is sent over it. */
import type { Metrics } from '../support/metrics.js';
import { cpuSeconds } from '../support/process-stats.js';
import { type Reply, RespClient, type Words } from '../support/resp-client.js';
import { type RunningServer, ringshardCommand, type ServerCommand, withServers } from '../support/servers.js';
import type { Options } from './options.js';

export interface Context {
  readonly options: Options;
  readonly metrics: Metrics;
  /** Empty if Redis is not installed. */
  readonly redis: readonly ServerCommand[];
}

/** For each request. */
export interface Cost {
  readonly us: number;
  readonly cpuUs: number | undefined;
}

const PIPELINE = 200;

export const ringshard = (name = 'ringshard'): ServerCommand =>
  ringshardCommand(name, ['--shards', '1', '--http-port', '0', '--maxmemory', '3gb']);

function checked(reply: Reply): Reply {
  if (reply instanceof Error) throw reply;
  return reply;
}

export class Subject {
  readonly server: RunningServer;
  readonly #client: RespClient;

  constructor(server: RunningServer, client: RespClient) {
    this.server = server;
    this.#client = client;
  }

  async call(...words: Words): Promise<Reply> {
    return checked(await this.#client.send(...words));
  }

  /** Two pipelines are under way, so that the server works while the next one is encoded. */
  async write(from: number, to: number, commandOf: (row: number) => Words): Promise<void> {
    let next = from;
    const send = async (): Promise<void> => {
      while (next < to) {
        const commands = Array.from({ length: Math.min(PIPELINE, to - next) }, () => commandOf(next++));
        (await this.#client.pipeline(commands)).forEach(checked);
      }
    };
    await Promise.all([send(), send()]);
  }

  /** Returns when the index has caught up with all writes. */
  async expectIndexed(count: number): Promise<void> {
    const [total] = (await this.call('FT.SEARCH', 'index', '*', 'LIMIT', 0, 0)) as Reply[];
    if (total !== count) throw new Error(`the index has ${total} of ${count} documents`);
  }

  async cost(requests: number, work: () => Promise<unknown>): Promise<Cost> {
    const [cpu, start] = [cpuSeconds(this.server.pid), performance.now()];
    await work();
    const us = ((performance.now() - start) * 1000) / requests;
    return { us, cpuUs: cpu && (((cpuSeconds(this.server.pid) as number) - cpu) * 1e6) / requests };
  }
}

/** The connections end with the servers. */
export function withSubjects(commands: readonly ServerCommand[], use: (subjects: Subject[]) => Promise<void>) {
  const open = async (server: RunningServer) => new Subject(server, await RespClient.connect(server.port));
  return withServers(commands, async (servers) => use(await Promise.all(servers.map(open))));
}

export interface Row {
  readonly id: string;
  readonly group: string;
  readonly label: string;
}

export function addCost(metrics: Metrics, { id, group, label }: Row, column: string, round: number, cost: Cost): void {
  metrics.add({ id: `${id}/time`, group, label: `${label}: time`, unit: 'us' }, column, round, cost.us);
  metrics.add({ id: `${id}/cpu`, group, label: `${label}: CPU time`, unit: 'us' }, column, round, cost.cpuUs);
}
