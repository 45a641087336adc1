/** The libraries' only inputs from outside. The host sets them before a run. */

export const libraryHost = {
  /** Each run starts as if it had called `math.randomseed` with this. */
  seed: 0,
  /** `os.clock`, in seconds. */
  clock: (): number => 0,
};
