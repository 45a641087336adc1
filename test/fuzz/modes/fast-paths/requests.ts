/** Draws pipelines of the requests that have fast paths, among commands that put a client into special states. */
import type { Random } from '../../../support/random.js';

export const LEADERLESS_DATABASE = 15;
export const SETUP = [
  'ACL SETUSER narrow on nopass +@all -spublish ~a* ~b* ~queue &news',
  "FUNCTION LOAD #!lua\tname=fuzz\nredis.register_function('count',function(k)return(redis.call('INCR',k[1]))end)",
];

const SCRIPTS = [
  "return(redis.call('INCR',KEYS[1]))",
  "return(redis.call('GET',KEYS[1]))",
  "return(redis.call('RPUSH','queue',KEYS[1]))",
  "return(redis.call('PUBLISH','news',KEYS[1]))",
  "return(redis.call('LPOP',KEYS[1],'wrong'))",
];
/** BCAST is missing: its invalidations are merged by time, so no two runs give the same bytes. */
const CLIENT_STATES = [
  'HELLO 3',
  'HELLO 2',
  'SUBSCRIBE news',
  'UNSUBSCRIBE',
  'CLIENT TRACKING ON',
  'CLIENT TRACKING ON OPTIN',
  'CLIENT TRACKING OFF',
  'CLIENT CACHING YES',
  'CLIENT REPLY SKIP',
  'CLIENT NO-TOUCH ON',
  'AUTH narrow any',
  'WATCH a',
  'SELECT 1',
  'RESET',
  'RESET',
  'RESET',
];
/** Each is undone more often than it is done. */
const SERVER_STATES = [
  ['slowlog-log-slower-than', '0', '-1'],
  ['commandlog-request-larger-than', '10', '-1'],
  ['notify-keyspace-events', 'KA', ''],
];

export class Requests {
  readonly #random: Random;
  readonly #clientStates: readonly string[];

  constructor(random: Random, hasLeaderless: boolean) {
    this.#random = random;
    this.#clientStates = hasLeaderless ? [...CLIENT_STATES, `SELECT ${LEADERLESS_DATABASE}`] : CLIENT_STATES;
  }

  serverState(): string[] {
    const [name, on, off] = this.#random.pick(SERVER_STATES) as [string, string, string];
    return ['CONFIG', 'SET', name, this.#random.chance(0.3) ? on : off];
  }

  clientState(): string {
    return this.#random.pick(this.#clientStates);
  }

  /** Runs of like requests make bursts. */
  pipeline(): string[] {
    const random = this.#random;
    const lines = this.#some(5, () => {
      if (random.chance(0.1)) return [this.clientState()];
      const script = random.pick(SCRIPTS);
      const channel = random.pick(['news', 'news', 'other']);
      const make = random.pick([
        () => [this.#command()],
        () => ['MULTI', ...this.#some(3, () => [this.#command()]), 'EXEC'],
        () => [`EVAL ${script} 1 ${this.#key()}`],
        () => [`FCALL count 1 ${this.#key()}`],
        () => [`${random.chance(0.9) ? 'PUBLISH' : 'SPUBLISH'} ${channel} ${random.word()}`],
        () => ['RPUSH a:list x', 'BLPOP a:list 0.001'],
        () => [`OBJECT ENCODING ${this.#key()}`],
      ]);
      return this.#some(6, make);
    });
    if (!random.chance(0.05)) return lines;
    // A subscriber in RESP2 may not call CLIENT, so it could never turn its replies on again.
    return ['CLIENT REPLY OFF', ...lines.filter((line) => !/^(SUBSCRIBE|HELLO 2)/.test(line)), 'CLIENT REPLY ON'];
  }

  #some(most: number, make: () => string[]): string[] {
    return Array.from({ length: this.#random.between(1, most) }, make).flat();
  }

  #key(): string {
    return this.#random.pick(['a', 'a1', 'b', 'b2', 'c']);
  }

  #command(): string {
    const key = this.#key();
    return this.#random.pick([
      `INCR ${key}`,
      `INCR ${key}`,
      `GET ${key}`,
      `DEL ${key}`,
      `LLEN ${key}`,
      'RPUSH queue job',
    ]);
  }
}
