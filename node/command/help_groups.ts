/** The headings of `sealstone --help`, in their order. A command names its group with commander's `.helpGroup(HELP_GROUPS.accounts)`. */

export const HELP_GROUPS = {
  develop: "Develop and test:",
  accounts: "Accounts and payments:",
  trading: "Trading:",
  chain: "Read a chain:",
  network: "Run a network:",
  other: "Other:",
} as const;

export type HelpGroup = (typeof HELP_GROUPS)[keyof typeof HELP_GROUPS];
