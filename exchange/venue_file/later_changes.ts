/** How each field of a venue file changes on a running chain (VF21). The reference is generated from this list. Changes of
 *  several fields may wait for each other, and then take some rounds (VF36). */

export type Way = "at once" | "by announcement" | "by plan" | "never";

export interface LaterChange {
  readonly way: Way;
  /** Paths as the reference of the file has them, such as "spot.markets.*.tick". */
  readonly fields: readonly string[];
  /** How it is done, or why it cannot be. */
  readonly text: string;
}

const entryOf =
  (way: Way) =>
  (prefix: string, names: string, text: string): LaterChange => ({
    way,
    fields: names.split(" ").map((name) => (prefix === "" ? name : `${prefix}.${name}`)),
    text,
  });
const atOnce = entryOf("at once");
const announced = entryOf("by announcement");
const planned = entryOf("by plan");
const never = entryOf("never");

const FILES = "[Copy the venue file](../venue/program-settings.md#change-a-setting) to the programs, and restart them.";
const MOCK = "Only testnets and the check of steps read it.";
const DEPLOYMENT = "Start, stop or move the programs. The chain does not know them.";
const QUOTING = "spread skew layers size positionMax stressMove";

export const LATER_CHANGES: readonly LaterChange[] = [
  atOnce(
    "",
    "validators",
    "Their operators [register or leave](../../../docs/operate/validators.md), from the next epoch on. It needs `members`.",
  ),
  atOnce("", "hosts", "The operator [moves its node](../../../docs/operate/validators.md#replace-a-machine-or-rotate-a-key)."),
  atOnce("site", "nodes name colour darkColour", "Write and publish [the site](../venue/site.md) again."),
  atOnce("accounts.*", "testnetBalances", "Only a new testnet reads them."),
  atOnce("spot.markets.*", "mockPrice", MOCK),
  atOnce("feeds.prices.*", "mockPrice", MOCK),
  atOnce("feeds.prices.*.sources.*", "pair http webSocket subscribe ping heartbeat headers csv path times", FILES),
  atOnce("feeds", "sourcesMin", FILES),
  atOnce(
    "maker",
    "capital",
    `To raise it, pay the maker and run \`perp deposit\` with its key, or [the rise counts as a loss](../venue/maker.md#settings). List under \`accounts\` what the genesis gave it, if anything. ${FILES}`,
  ),
  atOnce("maker", `lossLimit backstop ${QUOTING} slippage priceAgeMax cancelAfter`, FILES),
  atOnce("maker.markets.*", QUOTING, FILES),
  atOnce("maker", "account subaccount", "Stop the maker, close its positions, move its money, and start it with the new files."),
  atOnce("custody", "etherPrice", "Restart the witnesses with the new value."),
  atOnce("custody", "relayers watchers watcherHosts", `${DEPLOYMENT} The contract's owner names a new watcher.`),
  atOnce("indexer", "host", DEPLOYMENT),

  announced(
    "assets.*",
    "issuer",
    "`venue announce issuer`, after `venue entrust` by an issuer that the genesis does not name. Never for custody's asset, which only deposits may create.",
  ),
  announced("accounts.*", "id", "Each role of the account is [replaced in its own way](../venue/keys.md#every-key). Its money stays."),
  announced("spot", "account", "`venue announce fee-account`."),
  announced("spot.fees[]", "from taker maker", "`venue announce spot-fees`. Resting orders stay."),
  announced(
    "spot.markets.*",
    "tick lot",
    "`venue announce tick`. Orders end. Never for collateral, which is counted in its market's lots and ticks: open a [second market](../venue/markets.md#halt-or-replace-a-market).",
  ),
  announced("keys", "signers threshold guardian", "`venue announce signers`."),
  announced("feeds.prices.*", "decimals", "`feed decimals`."),
  announced("feeds", "prices.*.jumpLimit reporters", "`feed set`."),
  announced("perpetuals.contracts.*", "tick lot", "`perp contract tick`. Orders end. The lot can only grow, together with a new tick."),
  announced("perpetuals", "contracts.*.initialMargin contracts.*.openInterestCap takerFee makerFee", "`perp contract set`."),
  announced("perpetuals.contracts.*", "settleAt", "A halt, and then `perp contract settle`."),
  announced(
    "perpetuals",
    "margin lastDay",
    "`perp contract segregate`: only [from portfolio to segregated](../venue/margin.md#switch-a-running-venue).",
  ),
  announced("perpetuals.contracts.*", "asset isolated", "The contract is settled, and another is listed."),
  announced("perpetuals.feeTiers[]", "from taker maker", "See [fee tiers](../venue/perpetuals.md#fee-tiers)."),
  announced("modules.lending", "collateral", "`lend collateral set`. What is taken out gets a cap of 0, and keeps its feed."),

  planned("", "rekey modules.fastFinality", "A plan adds the module."),
  planned("chain", "transactionFee gasFee", "It needs the section `fees`, which the same plan can add."),
  planned("symbols", "registrar", ""),
  planned("keys", "delay", "All waiting announcements end."),
  planned("guards", "pause lossLimitMin changeDelay washVolume frontRunnerSealing", ""),
  planned("fees", "transactionsPerSecond gasPerSecond sealedPerSecond sealedFee weights", ""),
  planned("custody", "token withdrawalFee withdrawalFeeMax", ""),
  planned("custody", "feeAccount", "If it is `spot.account`, it follows that account's announcement without a plan."),
  planned(
    "custody",
    "witnesses independentWitnesses dailyLimit",
    "The contract's [owner](../venue/custody.md#the-owner) makes the same change.",
  ),
  planned("custody", "contract", "After the funds have [moved](../venue/custody-exit.md)."),
  planned("modules.options", "window rest", ""),
  planned("modules.lending", "period", ""),
  planned("modules.rent", "rentPerDay day", ""),
  planned("modules.settlement", "offerDeposit notice allowsShortNotice", ""),
  planned("modules.namespaces", "deposit", ""),
  planned("modules.statements", "watchDeposit", ""),
  planned("modules.bridges", "packetFee gasFee hold", ""),
  planned(
    "modules.bridges",
    "thaw stopped peerChain checkpointEpoch checkpointSetHash checkpoint received acknowledged receivedHead voidFrom voidTo",
    "They describe one [recovery of a bridge](../venue/bridges.md).",
  ),
  planned("modules.blobs", "feePerKib certify keep", ""),
  planned("modules.shards", "count planner notice gap", "The count can only grow."),
  planned("modules.programs", "deposit byteDeposit cellDeposit isOpen deployers", ""),
  planned("modules.channels", "deposit periodMin", ""),
  planned("modules.rollups", "bondMin periodMin recordFee gasFee", ""),
  planned("modules.validity", "accountFee proofEvery exit", ""),
  planned("modules.hidden", "accountFee patience pools", "The plan opens the pools that it lists, and closes none."),
  planned("modules.revision", "recordDeposit recordsMax", ""),

  never("", "name", "It is hashed into the chain id, which every signature names."),
  never("assets.*", "decimals", "Every balance and every signed amount counts in them."),
  never("", "accounts.*.balances feeds.reporterFunds", "They say what an account began with. Use `sealstone pay` for more."),
  never("chain", "feeAsset", "Nonces, deposits and bonds belong to accounts in this asset."),
  never("chain", "accountDeposit assetDeposit", "A refund is this amount, since records do not store what was paid."),
  never("chain", "feeBurn sealing heartbeat", "Nodes and clients read them from the genesis, which no plan changes."),
  never("site", "url", "Customers' keys are derived from it. At another address they would find empty accounts."),
  never("spot", "minimumOrders", "They fix the unit in which volumes, caps and limits are stored. A new asset's is announced."),
  never("spot", "priceBand subaccountFee", "They are hashed into the state of the markets, which a plan must repeat."),
  never("custody", "asset evmChainId", "The money in the contract on that chain backs this asset."),
  never(
    "modules.members",
    "epochMin answer absent voice seatsMax evidence jail fine absenceHeights bondMin",
    "Members have bonded under these terms, and light clients count on them. A plan can only add the module.",
  ),
  never("modules.builders", "bondMin", "Builders have bonded under it. A plan can only add the module."),
];
