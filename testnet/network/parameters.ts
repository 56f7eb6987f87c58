/** The chain parameters of a testnet, and how its funded accounts are divided among the kinds of traffic. */

import { CommandFailure } from "../../command/failure.ts";
import type { ChainParameters } from "../../types/genesis.ts";
import { LATEST_RULES } from "../../types/protocol_rules.ts";
import { SEALING_SUITES } from "../../types/sealing/sealing.ts";

/** Not a secret: `--keep` prints it, so that a validator can be run by hand. */
export const TESTNET_PASSPHRASE = "sealstone-testnet";
export const FEE_ASSET = 1;
export const PREFUNDED_AMOUNT = 10n ** 15n;

/** Short timeouts for validators on one machine, where a lost leader costs 2Δ. Sealing is off, as the null application requires. */
export const TESTNET_PARAMETERS: ChainParameters = {
  deltaMsMin: 100,
  deltaMsMax: 5_000,
  heartbeatMs: 1_000,
  feeAsset: FEE_ASSET,
  feePerTransaction: 2,
  feePerOperation: 1,
  sealingSuite: SEALING_SUITES.none,
  keygenWindowMs: 2_000,
  builderBondMin: 0n,
  rules: LATEST_RULES,
  accountDeposit: 1_000n,
  assetDeposit: 500_000n,
  feeBurnPercent: 50,
};

const BUILDER_BOND_MIN = 10n ** 6n;
/** The bond of each testnet builder, enough for years of bids. */
export const BUILDER_BOND = 10n ** 12n;

/** A ledger chain always accepts sealed transactions. It accepts builders only if the run has some. */
export function parametersFor(application: "ledger" | "null", builders: number): ChainParameters {
  const sealingSuite = application === "ledger" ? SEALING_SUITES.tdh2Ristretto255 : SEALING_SUITES.none;
  return { ...TESTNET_PARAMETERS, sealingSuite, builderBondMin: builders > 0 ? BUILDER_BOND_MIN : 0n };
}

/** The most transactions that one sender has in flight, a quarter of the ledger's nonce window. */
export const SENDER_UNFINISHED_MAX = 64;
/** Seconds of load that may be unfinished before the generator holds back. */
const UNFINISHED_SECONDS = 4;
const SENDERS_PER_LANE_MIN = 4;
const ACCOUNTS_MAX = 16_384;
/** Accounts that the dashboard lends to its users, whatever the load. */
const GUESTS = 8;

/** Accounts that `load` transactions a second need, given how many each may have in flight. */
export function accountsFor(load: number, lanes: number): number {
  const wanted = Math.ceil((load * UNFINISHED_SECONDS) / SENDER_UNFINISHED_MAX);
  return Math.min(Math.max(wanted, lanes * SENDERS_PER_LANE_MIN), ACCOUNTS_MAX);
}

export interface AccountRange {
  readonly from: number;
  readonly count: number;
}

export interface AccountUses {
  readonly load: number;
  readonly sealed: number;
  readonly bundles: number;
  readonly validators: number;
  readonly modulePlans?: readonly { readonly accounts: number; readonly offOption: string }[];
}

/** Divides the accounts among the kinds of traffic, so that no two kinds share a nonce. If a resumed network has too few, each kind gets
 *  a proportional share and more load may be held back. Throws CommandFailure "usage" if a validator would have no sender. */
export function accountRangesOf(
  options: AccountUses,
  available = Number.POSITIVE_INFINITY,
): Readonly<Record<"open" | "sealed" | "bundles" | "guests", AccountRange>> & { readonly count: number } {
  const { validators, modulePlans = [] } = options;
  const ofModules = modulePlans.reduce((sum, { accounts }) => sum + accounts, 0);
  const wanted = {
    open: accountsFor(options.load, validators),
    sealed: options.sealed === 0 ? 0 : accountsFor(options.sealed, validators),
    // Each bundle has two senders.
    bundles: options.bundles === 0 ? 0 : 2 * accountsFor(options.bundles, validators),
  };
  const share = Math.min(1, (available - ofModules) / (wanted.open + wanted.sealed + wanted.bundles));
  const shareOf = (count: number, min: number): number => (count === 0 ? 0 : Math.max(min, Math.floor(count * share)));
  const sealed = shareOf(wanted.sealed, validators);
  const bundles = shareOf(wanted.bundles, 2);
  const open = Math.min(wanted.open, available - sealed - bundles - ofModules);
  if (open < validators) {
    const kinds = [
      options.sealed === 0 ? [] : ["--sealed 0"],
      options.bundles === 0 ? [] : ["--bundles 0"],
      modulePlans.flatMap(({ accounts, offOption }) => (accounts === 0 ? [] : [offOption])),
    ].flat();
    throw new CommandFailure(
      "usage",
      `this network has ${available} funded accounts, too few for every kind of load; try ${kinds.join(" or ")}`,
    );
  }
  const guests = ofModules === 0 ? 0 : Math.min(GUESTS, available - open - sealed - bundles - ofModules);
  return {
    open: { from: 0, count: open },
    sealed: { from: open, count: sealed },
    bundles: { from: open + sealed, count: bundles },
    guests: { from: open + sealed + bundles, count: guests },
    // The modules' accounts come last.
    count: open + sealed + bundles + guests + ofModules,
  };
}
