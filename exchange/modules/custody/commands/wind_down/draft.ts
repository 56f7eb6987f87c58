/** Makes the file of a wind-down from a ledger and the contract's log (CU68, CU72). */

import type { Ledger } from "../../../../../ledger/ledger.ts";
import { custody } from "../../api.ts";
import { windDownOf } from "../../client/claims.ts";
import { type ContractReader, type EvmProvider, PAGE_MAX, readContract } from "../../client/contract.ts";
import { EvmError } from "../../client/evm_error.ts";
import { logHashesOf } from "../../crypto/hashes.ts";
import { keyClaimsAddressOf } from "../../crypto/key_claims.ts";
import { hasPhases } from "../../versions.ts";
import { type LogEntry, type LogHead, ZERO_ADDRESS } from "../../wire/log.ts";
import { addressOf, type EvmAddress } from "../../wire/terms.ts";
import { type BlockLedger, BlockSearch, type ChoiceFacts, findRefusal, type Refusal } from "./block_choice.ts";
import { computeClaims, type Withdrawn } from "./claims.ts";
import { keyClaimsCodeOf, requireDeployable } from "./key_claims.ts";
import { caveatsOf } from "./report.ts";
import { type ReadLedger, rowsIn } from "./tables.ts";

export interface DraftOptions {
  /** Default: the module's. */
  readonly contract?: EvmAddress | undefined;
  /** CU141: gets the customers' money that no address and no key can claim. Default: such money stops the draft. */
  readonly trustee?: EvmAddress | undefined;
  /** Uses a state with a true log even if its claims may pay a thief. */
  readonly acceptShortfall?: boolean | undefined;
  /** Replays up to an earlier block, so that a refusal can name a usable one. Undefined: that state is no longer kept. */
  readonly replayTo?: ((height: number, onState: (ledger: BlockLedger) => void) => Promise<BlockLedger | undefined>) | undefined;
  readonly laterWithdrawals?: readonly Withdrawn[] | undefined;
}

const REASONS: Readonly<Record<Refusal["reason"], string>> = {
  otherLog: "The chain has applied entries that the contract does not have. Check that with a second EVM node.",
  repair: "A repair is under way, so false money would become claims.",
  recycled: "Forged payments may have been deposited again, so these claims could pay a thief more than two daily limits.",
};

/** Throws EvmError. */
export async function draftWindDown(ledger: ReadLedger & Pick<Ledger, "height" | "root">, evm: EvmProvider, options: DraftOptions = {}) {
  const [terms] = rowsIn(ledger, custody, "terms");
  const [applied] = rowsIn(ledger, custody, "log");
  if (terms === undefined || applied === undefined) throw new EvmError("badInput", `The chain has no custody at height ${ledger.height}.`);
  const { asset, decimals, evmChainId } = terms;
  const { contract = addressOf(terms.contract), laterWithdrawals = [], trustee } = options;
  const reader = readContract(evm, { evmChainId, contract });
  const summary = await reader.summary();
  if (!hasPhases(summary.version) || summary.phase === "moved" || summary.phase === "unopened")
    throw new EvmError("badInput", "This contract cannot wind down. Finish `custody owner move`, and name the successor with --contract.");
  const entries = await entriesBetween(reader, { from: applied, to: summary });
  // The hashes tie the entries to both ends, so a lying EVM node can only cause a proposal that the contract refuses.
  const isTrue = (logHashesOf(applied.logHash, entries).at(-1) ?? applied.logHash) === summary.logHash;
  const successors = [contract, summary.predecessor ?? contract].filter((each) => each !== addressOf(terms.contract));
  const facts = { asset, successors, dailyLimit: summary.dailyLimit };
  const refusal = findRefusal(ledger, { ...facts, isTrue: () => isTrue });
  if (refusal !== undefined && !(isTrue && options.acceptShortfall === true)) {
    const height = await findUsableHeight(refusal, { reader, head: summary, facts }, options);
    const advice =
      height === undefined
        ? "This node keeps no usable earlier state. Use an older backup, or an unpruned node."
        : `Give --height ${height}, the last usable block before this one.`;
    throw new EvmError(isTrue ? "badInput" : "otherLog", `${REASONS[refusal.reason]} ${advice}`);
  }
  const unpayable = [contract, addressOf(terms.contract), summary.predecessor ?? contract, summary.token];
  if (trustee !== undefined && [ZERO_ADDRESS, ...unpayable].includes(trustee))
    throw new EvmError("badInput", "The trustee cannot be the zero address, a custody contract or the token. Name a wallet.");
  let keyed: { readonly code: string; readonly address: EvmAddress } | undefined;
  function keyClaims(): EvmAddress {
    const code = keyed?.code ?? keyClaimsCodeOf({ contract, token: summary.token });
    keyed ??= { code, address: keyClaimsAddressOf(code) };
    return keyed.address;
  }
  const sources = { ...facts, entries, laterWithdrawals, keyClaims, owner: summary.owner as EvmAddress, trustee, unpayable };
  const { leaves, entrusted, withheld, unexplained, uncollected } = computeClaims(ledger, sources);
  if (keyed !== undefined) await requireDeployable(evm, keyed.code);
  const { count, logHash } = summary;
  const head = { evmChainId, contract, decimals, height: ledger.height, stateRoot: ledger.root, count, logHash };
  const file = windDownOf(keyed === undefined ? head : { ...head, keyClaimsCode: keyed.code }, leaves);
  return { file, summary, entrusted, unexplained, uncollected, caveats: caveatsOf(ledger, { file, asset, withheld }) };
}

async function findUsableHeight(
  refusal: Refusal,
  { reader, head, facts }: { readonly reader: ContractReader; readonly head: LogHead; readonly facts: Omit<ChoiceFacts, "isTrue"> },
  { replayTo }: DraftOptions,
): Promise<number | undefined> {
  const search = new BlockSearch(refusal);
  while (search.height >= 0) {
    const ledger = await replayTo?.(search.height, (each) => search.note(each));
    if (ledger === undefined) return undefined;
    const count = Math.min(search.countMin, head.count);
    const { logHash } = await reader.entries({ after: count, max: 0, at: "latest" });
    if (logHash === undefined) throw logShrunk();
    const hashes = [logHash, ...logHashesOf(logHash, await entriesBetween(reader, { from: { count, logHash }, to: head }))];
    if (search.accepts(ledger, { ...facts, isTrue: (each) => hashes[each.count - count] === each.logHash })) return search.height;
  }
  return undefined;
}

async function entriesBetween(
  reader: ContractReader,
  { from, to }: Readonly<Record<"from" | "to", LogHead>>,
): Promise<readonly LogEntry[]> {
  const entries: LogEntry[] = [];
  for (let after = from.count; after < to.count; after = from.count + entries.length) {
    const page = await reader.entries({ after, max: Math.min(PAGE_MAX, to.count - after), at: "latest" });
    if (page.entries.length === 0) throw logShrunk();
    entries.push(...page.entries);
  }
  return entries;
}

const logShrunk = (): EvmError => new EvmError("behind", "The EVM node's log became shorter while it was read. Try again.");
