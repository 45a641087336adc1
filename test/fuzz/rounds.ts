import { FuzzFailure } from './failure.js';
import { type FuzzOptions, replayCommand } from './options.js';

export interface RoundsOptions extends FuzzOptions {
  /** Called after each round. Returning false ends the run. */
  readonly goOn?: () => boolean;
}

export interface Player {
  /** Number of commands sent. */
  readonly commands: number;
  round(number: number): Promise<void>;
  /** Final checks, after the last round. */
  end?(): Promise<void>;
}

/** Runs `rounds` rounds, or until `goOn` returns false. Returns the number of commands sent. */
export async function playRounds(player: Player, options: RoundsOptions): Promise<number> {
  for (let round = 0; round < options.rounds; round++) {
    try {
      await player.round(round);
      if (round + 1 < options.rounds && options.goOn?.() !== false) continue;
      await player.end?.();
      break;
    } catch (cause) {
      if (cause instanceof FuzzFailure) throw cause;
      throw new Error(`round ${round}: ${replayCommand({ ...options, rounds: round + 1 })}`, { cause });
    }
  }
  return player.commands;
}
