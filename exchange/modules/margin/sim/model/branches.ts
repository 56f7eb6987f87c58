/** The branches of the rules that the model counts, so that a comparison can show that it has reached them all. */

export const BRANCHES = [
  "X29 settling goes on",
  "X30 change of sides",
  "X30 no room in the account",
  "X30 no room on the chain",
  "X32 discount",
  "X32 dust makes a grain",
  "X32 funding paid",
  "X32 funding received",
  "X32 none in a halted market",
  "X32 premium",
  "X32 rate at its bound",
  "X35 fill lacks margin",
  "X35 fill reduces",
  "X35 fill would lower h",
  "X35 last grain leaves",
  "X35 not covered in an auction",
  "X35 order raises no need",
  "X35 order refused",
  "X35 quote cut",
  "X37 cap cuts a fill",
  "X37 initial rate has risen",
  "X42 gap without an index",
  "X42 gap without blocks",
  "X42 grace ends",
  "X43 accounts wait",
  "X43 closes a part",
  "X43 equity narrows the limit",
  "X43 forced fill",
  "X43 orders cancelled",
  "X43 stops at h = 1",
  "X44 a share",
  "X44 backstop takes nothing",
  "X44 backstop takes over",
  "X44 everything",
  "X44 offer displaced",
  "X44 only the strongest",
  "X45 backstop buys from the fund",
  "X45 floor cuts a sale",
  "X45 floor of a new hour",
  "X45 fund outlives its contract",
  "X45 fund trades on the book",
  "X45 one fund",
  "X45 several funds",
  "X46 another round",

  "X46 fund pays",
  "X46 marks wait",
  "X46 odd lots",
  "X50 order reduces",
  "X50 order would not reduce",
  "X52 call ends",
  "X52 calls wait",
  "X55 from the allowance",
  "X65 breaker ends",
  "X65 forced closes pass 5 %",
  "X65 minute ends below 5 %",
  "X70 above the owner's limit",
  "X70 by an agent",
  "X70 cut when it trades",
  "X70 limit too wide for an auction",
  "X70 too many reduce-only orders",
  "X70 trigger displaced",
  "X70 trigger trades",
  "X70 triggers wait",
  "X90 funding settled without a trade",
  "X90 mark out of range",
  "X90 open interest out of range",
  "X91 fill in an auction",
  "X91 fill in the middle",
  "X91 rebate",
] as const;

/** Those that only a chain with series reaches. */
export const SERIES_BRANCHES = [
  "X97 a reduction would raise the margin",
  "X97 own orders meet",
  "X98 backstop without series",
  "X98 forced order of a portfolio",
  "X98 no forced order helps",
  "X98 series taken over",
  "X99 fund sells a series",
  "X99 series deleveraged",
  "X99 series pass to the fund",
] as const;

/** Those that need revision 1 and narrow limits. */
export const BRANCHES_OF_TURNS = [
  "X131 bankruptcies go on",
  "X131 deleveraging goes on",
  "X132 settling waits for orders",
  "X160 a loss lowers what can leave",
  "X160 profit released",
  "X161 frozen checkpoint",
  "X162 order counts",
  "X162 order could not trade",
  "X162 order has not rested",
  "X162 work runs out",
  "X163 lower returns stay",
  "X236 stop-limit cannot rest",
  "X236 stop-limit trades",
  "X239 fill in a tier",
] as const;

/** Those of version 1 at revision 1 or later, and of the migration from it. */
export const BRANCHES_OF_VERSIONS = [
  "X160 selection keeps profit",

  "X241 account moves",
  "X241 rows wait",
  "X241 trigger moves",
] as const;

/** Those of closing orders, persistent triggers and brackets, which only seeds of revision 2 draw. */
export const BRANCHES_OF_EXITS = [
  "X260 orders end with their position",
  "X262 fires again",
  "X317 large stop passes",
  "X262 trades",
  "X264 entry ends",
  "X264 entry trades",
  "X264 sibling trades",
  "X340 waiting exit is amended",
  "X340 fired trigger is amended",
] as const;

/** Those of a change of tick and of a named settlement price. */
export const BRANCHES_OF_DELISTING = ["X274 odd lots close", "X274 position moves", "X274 trigger moves", "X275 final mark"] as const;

/** Those of chains with an isolated contract or covered series. */
export const BRANCHES_OF_PRODUCTS = ["X421 order of another product"] as const;

/** Those of a bankruptcy that leaves the account some of its lots. */
export const BRANCHES_OF_CLOSE_OUTS = ["X400 a position stays", "X401 a share passes"] as const;

export type Branch =
  | (typeof BRANCHES_OF_PRODUCTS)[number]
  | (typeof BRANCHES_OF_CLOSE_OUTS)[number]
  | (typeof BRANCHES_OF_EXITS)[number]
  | (
      | typeof BRANCHES_OF_DELISTING
      | typeof BRANCHES_OF_VERSIONS
      | typeof BRANCHES
      | typeof SERIES_BRANCHES
      | typeof BRANCHES_OF_TURNS
    )[number];
