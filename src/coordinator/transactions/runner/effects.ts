/** Collects what a run does outside the shards. Only messages and log lines count towards the script's memory. */
import { allocate, step } from '../../lua/index.js';
import type { Denial, Effect } from './run.js';

const EFFECT_BYTES = 128;
/** What the acceptor will spend on a message or a log line. */
const EFFECT_STEPS = 100;
/** Further MONITOR lines and ACL LOG entries of a run are dropped. */
const REPORT_BYTES_MAX = 16 * 1024 * 1024;
const WORD_BYTES = 32;
const LOG_LINE_MAX = 16 * 1024;

type Count = Extract<Effect, { kind: 'count' }>;

export class Effects {
  readonly list: Effect[] = [];
  readonly #counts: Count[] = [];
  #reportBytes = 0;

  publish(isShard: boolean, channel: string, message: string): void {
    this.#charge(channel.length + message.length);
    this.list.push({ kind: 'publish', isShard, channel, message });
  }

  log(level: number, text: string): void {
    this.#charge(text.length);
    this.list.push({ kind: 'log', level, text: text.slice(0, LOG_LINE_MAX) });
  }

  monitor(database: number, words: readonly string[]): void {
    this.#report({ kind: 'monitor', database, words }, words);
  }

  deny(denial: Denial): void {
    this.#report({ kind: 'denial', denial }, [denial.object, denial.error]);
  }

  /** Counts a call for the statistics, which need only the code of its error. */
  count(command: number, ran: boolean, text: string | undefined): void {
    const error = text?.slice(0, text.indexOf(' ') + 1);
    let count = this.#counts.find((known) => known.command === command && known.ran === ran && known.error === error);
    if (count === undefined) {
      count = { kind: 'count', command, error, ran, times: 0 };
      this.#counts.push(count);
      this.list.push(count);
    }
    count.times++;
  }

  #charge(bytes: number): void {
    step(EFFECT_STEPS);
    allocate(EFFECT_BYTES + bytes);
  }

  #report(effect: Effect, words: readonly string[]): void {
    this.#reportBytes += words.reduce((sum, word) => sum + WORD_BYTES + word.length, EFFECT_BYTES);
    if (this.#reportBytes <= REPORT_BYTES_MAX) this.list.push(effect);
  }
}
