/** Everything besides the arguments that option parsing depends on. */
export interface LoadEnvironment {
  readonly variables: Readonly<Record<string, string | undefined>>;
  /** Reads a file as lossless text (see `textOfBytes`). Throws the system's error. */
  readonly readFile: (path: string) => string;
  readonly cores: number;
  /** An integer below 2^32, for runs without --seed. */
  readonly randomSeed: () => number;
}

/** Alternative to `-a`, which other users of the machine can see. */
export const PASSWORD_VARIABLE = 'RINGSHARD_LOAD_PASSWORD';
