/** How a module adds commands to the command line. */

/** What a command leaves behind for the shell. */
export interface Ending {
  exitCode: number;
}
