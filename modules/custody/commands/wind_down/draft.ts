/** Makes the file of a wind-down from a ledger and the contract's log (CU68, CU72). */

import type { Ledger } from "../../../../ledger/ledger.ts";
import { custody } from "../../api.ts";
import { windDownOf } from "../../client/claims.ts";
import { type ContractReader, type EvmProvider, PAGE_MAX, readContract } from "../../client/contract.ts";
import { EvmError } from "../../client/evm_error.ts";
import { logHashesOf } from "../../crypto/hashes.ts";
import { deficitOf } from "../../wire/books.ts";
import type { LogEntry, LogHead } from "../../wire/log.ts";
import { addressOf, type EvmAddress } from "../../wire/terms.ts";
import { computeClaims, type Withdrawn } from "./claims.ts";
import { caveatsOf } from "./report.ts";
import { journalIn, type ReadLedger, rowsIn } from "./tables.ts";

export interface DraftOptions {
  /** Default: the module's. */
  readonly contract?: EvmAddress | undefined;
  /** The operator has named the ledger's height, so it is used even if it may have false money. */
  readonly isHeightChosen?: boolean | undefined;
  readonly laterWithdrawals?: readonly Withdrawn[] | undefined;
}

/** Throws EvmError. */
export async function draftWindDown(ledger: ReadLedger & Pick<Ledger, "height" | "root">, evm: EvmProvider, options: DraftOptions = {}) {
  const [terms] = rowsIn(ledger, custody, "terms");
  const [applied] = rowsIn(ledger, custody, "log");
  if (terms === undefined || applied === undefined) throw new EvmError("badInput", `The chain has no custody at height ${ledger.height}.`);
  const [controls] = rowsIn(ledger, custody, "controls");
  // A repair makes the logs agree at once, while the false money is still in the accounts.
  if (controls?.isUnderRepair && deficitOf({ ...applied, ...controls }) > 0n && !options.isHeightChosen) {
    const height = heightBefore(controls.sinceHeight || undefined);
    // CU137: an earlier block would count twice what was passed on and withdrawn since.
    const stolen = "If the repair has also undone true entries, give the last block before it whose log was true.";
    throw new EvmError("badInput", `A repair is under way, so false money would become claims. Give ${height} the false entry. ${stolen}`);
  }
  const { asset, decimals, evmChainId } = terms;
  const { contract = addressOf(terms.contract), laterWithdrawals = [] } = options;
  const reader = readContract(evm, { evmChainId, contract });
  const summary = await reader.summary();
  if (summary.version === 1 || summary.phase === "moved" || summary.phase === "unopened")
    throw new EvmError("badInput", "This contract cannot wind down. Finish `custody owner move`, and name the successor with --contract.");
  const entries = await entriesBetween(reader, { from: applied, to: summary });
  // The hashes tie the entries to both ends, so a lying EVM node can only cause a proposal that the contract refuses.
  if ((logHashesOf(applied.logHash, entries).at(-1) ?? applied.logHash) !== summary.logHash) {
    const height = heightBefore(await firstFalseHeightOf(ledger, reader));
    const advice = `Check with a second EVM node. If it agrees, give ${height} the first false entry.`;
    throw new EvmError("otherLog", `The chain has applied entries that the contract does not have. ${advice}`);
  }
  const unpayable = [contract, addressOf(terms.contract), summary.predecessor ?? contract, summary.token];
  const { leaves, withheld, unbounded, ...losses } = computeClaims(ledger, {
    asset,
    entries,
    laterWithdrawals,
    trustee: summary.owner as EvmAddress,
    unpayable,
    successors: [contract, summary.predecessor ?? contract].filter((each) => each !== addressOf(terms.contract)),
    dailyLimit: summary.dailyLimit,
  });
  if (unbounded !== undefined && !options.isHeightChosen) {
    const why = "Forged payments may have been deposited again, so these claims could pay a thief more than two daily limits.";
    throw new EvmError("badInput", `${why} Give ${heightBefore(unbounded.height)} the first forged payment.`);
  }
  const { count, logHash } = summary;
  const file = windDownOf({ evmChainId, contract, decimals, height: ledger.height, stateRoot: ledger.root, count, logHash }, leaves);
  return { file, summary, ...losses, caveats: caveatsOf(ledger, { file, asset, withheld }) };
}

const heightBefore = (height: number | undefined): string =>
  height === undefined ? "a --height before" : `--height ${height - 1}, which is before`;

/** The block that has applied the first entry which the contract lacks. Undefined if the module may no longer keep that entry. */
async function firstFalseHeightOf(ledger: ReadLedger, reader: ContractReader): Promise<number | undefined> {
  const journal = journalIn(ledger);
  let low = 0;
  // A binary search, since a hash covers all entries before it.
  for (let high = journal.length; low < high; ) {
    const middle = Math.floor((low + high) / 2);
    const { entry, entryHash } = journal[middle] as (typeof journal)[number];
    if ((await reader.entries({ after: entry, max: 0, at: "latest" })).logHash === entryHash) low = middle + 1;
    else high = middle;
  }
  return low > 0 || journal[0]?.entry === 1 ? journal[low]?.height : undefined;
}

async function entriesBetween(
  reader: ContractReader,
  { from, to }: Readonly<Record<"from" | "to", LogHead>>,
): Promise<readonly LogEntry[]> {
  const entries: LogEntry[] = [];
  for (let after = from.count; after < to.count; after = from.count + entries.length) {
    const page = await reader.entries({ after, max: Math.min(PAGE_MAX, to.count - after), at: "latest" });
    if (page.entries.length === 0) throw new EvmError("behind", "The EVM node's log became shorter while it was read. Try again.");
    entries.push(...page.entries);
  }
  return entries;
}
