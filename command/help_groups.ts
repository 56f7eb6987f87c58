/** The headings of `sealstone --help`, one for each kind of reader, in their order: the cluster's, then the exchange's. */

export const HELP_GROUPS = {
  cluster: "Run a cluster and break it:",
  validators: "Run validators:",
  application: "Build an application:",
  exchange: "Run an exchange, and trade on it:",
  experimental: "Scale an exchange, or keep it private (experimental):",
} as const;

export type HelpGroup = (typeof HELP_GROUPS)[keyof typeof HELP_GROUPS];
