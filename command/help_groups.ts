/** The headings of `sealstone --help`, one for each kind of reader, in their order. A top-level command names its group with commander's
 *  `.helpGroup(HELP_GROUPS.trading)`. With a `.summary()` it gets a line of its own there. Without one, only its name is listed. */

export const HELP_GROUPS = {
  cluster: "Run a cluster and break it:",
  application: "Build an application:",
  venue: "Run a venue:",
  trading: "Trade:",
  experimental: "Scaling and privacy (experimental):",
} as const;

export type HelpGroup = (typeof HELP_GROUPS)[keyof typeof HELP_GROUPS];
