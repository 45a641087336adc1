/**
 * This folder is compiled twice. As it is, it runs a command *at once*, and gives up without a change if that takes too
 * long. The command then starts again as a job in the *stepped* copy (generated/json), whose functions can pause
 * (steps/stack.ts). That makes them slower, which short commands are spared. Each copy has its own globals.
 */
export const IS_STEPPED: bool = false;
