/** Compares the module with the contract: their logs, their witnesses, and whether the balance covers all that is owed. */

import { formatUnits } from "../../../../../types/assets/units.ts";
import type { ContractLocation, ContractReader, ContractSettings, ContractSummary, EvmProvider } from "../../client/contract.ts";
import { decimalsOf, isOperating, PAGE_MAX, readContract } from "../../client/contract.ts";
import { EvmError, NEEDS_VERSION_2 } from "../../client/evm_error.ts";
import type { CustodyClient } from "../../client/index.ts";
import type { CustodyStatus } from "../../client/reads.ts";
import { firstLogHashOf } from "../../crypto/hashes.ts";
import { boundsLosses } from "../../versions.ts";
import { type LogEntry, type LogHead, netOf } from "../../wire/log.ts";
import { isFrozen } from "./token.ts";

/** Both sides are one node's word. Amounts without a symbol are in smallest units. */
export interface CustodyAudit {
  /** The logs agree, and the contract covers all that is owed. The second contract must do so without plain transfers. */
  readonly booksAgree: boolean;
  readonly settingsAgree: boolean;
  /** The token refuses every transfer of the contract. */
  readonly isFrozen: boolean;
  /** The contract's balance less supply, waiting credits, unpaid withdrawals, and what the entries not yet applied will add to these. */
  readonly surplus: bigint;
  /** If the logs differ: the last entry that they share, which a repair names (CU13). Undefined also if the module has not kept it. */
  readonly lastShared: LogHead | undefined;
  /** Sentences for people. Empty if all is well. */
  readonly problems: readonly string[];
  readonly chain: CustodyStatus;
  readonly contract: ContractSummary & {
    readonly witnesses: readonly string[];
    readonly watchers: readonly string[];
    readonly proposed: ContractSettings | undefined;
  };
}

interface Sources {
  readonly custody: Pick<CustodyClient, "status" | "logHashAt">;
  readonly evm: EvmProvider;
  readonly signal?: AbortSignal | undefined;
}

/** What `sealstone custody status` shows. Throws ClientError or EvmError if a side cannot be read. */
export async function auditCustody(sources: Sources): Promise<CustodyAudit> {
  const { custody, evm, signal } = sources;
  // The module follows the contract, so it is read first.
  const chain = await custody.status({ signal });
  const reader = readContract(evm, chain);
  const summary = await reader.summary();
  const { proposed, ...roles } = await reader.roles();
  const contract = { ...summary, ...roles, proposed: summary.changeAtMs === undefined ? undefined : proposed };
  const isSameLog = summary.count >= chain.count && (await hashAt(reader, chain.count)) === chain.logHash;
  const lastShared = isSameLog ? undefined : await findLastShared(sources, reader, chain, Math.min(chain.count, summary.count));
  const from = isSameLog ? chain.count : summary.count;
  const surplus = summary.balance - chain.liabilities.units - (await netBetween(reader, { from, to: summary.count, signal }));
  const shown = (units: bigint): string => `${formatUnits(units, chain.decimals)} ${chain.symbol}`;
  const shared = lastShared === undefined ? "" : ` They agree up to entry ${lastShared.count}, with the hash ${lastShared.logHash}.`;
  const uncovered = (summary.surplus ?? 0n) - surplus;
  const hasFunds = isOperating(summary) || summary.phase === "windingDown";
  const books = [
    !isSameLog && `The module has applied entries that this EVM node does not have.${shared} Check with a second EVM node before a repair.`,
    hasFunds && surplus < 0n && `The contract holds ${shown(-surplus)} less than is owed.`,
    hasFunds && uncovered > 0n && uncovered !== -surplus && `Plain transfers can be returned, so the owner must cover ${shown(uncovered)}.`,
  ];
  const decimals = await decimalsOf(evm, summary.token);
  const addresses = chain.witnesses.map(({ address }) => address).sort();
  const settings = [
    summary.version > chain.version && NEEDS_VERSION_2,
    (chain.token ?? summary.token) !== summary.token &&
      `The contract holds ${summary.token}, and the module names the token ${chain.token}.`,
    addresses.join() !== roles.witnesses.join() && "The contract and the module have different witnesses.",
    decimals !== chain.decimals && `The token has ${decimals} decimals, and ${chain.symbol} has ${chain.decimals}.`,
    chain.withdrawalMax.units > summary.dailyLimit &&
      `A withdrawal may take ${chain.withdrawalMax.text}, but the contract never pays more than ${shown(summary.dailyLimit)}.`,
    // CU114: version 3 takes the one for the other.
    boundsLosses(chain.version) &&
      chain.withdrawalMax.units < summary.dailyLimit &&
      `The contract's daily limit is ${shown(summary.dailyLimit)}, and the module's ${chain.withdrawalMax.text}. They must be equal.`,
  ];
  const frozen = await isFrozen(evm, { ...summary, contract: chain.contract });
  const others = [
    summary.isPaused && "The contract is paused.",
    roles.watchers.length === 0 && "No watcher has the right to pause.",
    frozen && "The token refuses the contract's transfers. Its issuer has frozen the contract, or paused the token.",
    summary.heldUntilMs !== undefined && `After an emergency rotation, nothing is paid before ${dateOf(summary.heldUntilMs)}.`,
    describePhase(summary),
    chain.stoppedBy.length > 0 && `Credits are stopped, by ${chain.stoppedBy.join(", ")}.`,
    chain.isUnderRepair && `A repair is under way, and holds ${chain.heldCount} withdrawals. No new one can be made.`,
  ];
  const problems = [...books, ...settings, ...others].filter((each) => typeof each === "string");
  return {
    booksAgree: !books.some(Boolean),
    settingsAgree: !settings.some(Boolean),
    isFrozen: frozen,
    surplus,
    lastShared,
    problems,
    chain,
    contract,
  };
}

const MOVES_MAX = 16;

/** The contract's address, and those of its predecessors. */
export async function lineageOf(evm: EvmProvider, { evmChainId, contract: newest }: ContractLocation): Promise<readonly string[]> {
  const lineage: string[] = [];
  for (let contract: string | undefined = newest; contract !== undefined && lineage.length <= MOVES_MAX;) {
    lineage.push(contract);
    contract = (await readContract(evm, { evmChainId, contract }).summary()).predecessor;
  }
  return lineage;
}

export const dateOf = (timeMs: number): string => new Date(timeMs).toISOString();

/** Undefined while the contract is simply open. */
export function describePhase({ phase, successor, exitAtMs = 0 }: ContractSummary): string | undefined {
  return {
    open: undefined,
    unopened: "The contract has not taken over from its predecessor yet.",
    moving: `The owner may move the funds to ${successor} from ${dateOf(exitAtMs)}.`,
    moved: `The funds have moved to ${successor}. An upgrade plan must name that contract.`,
    windingDown: `The owner has proposed a wind-down. Deposits and payments have stopped, and claims are paid from ${dateOf(exitAtMs)}.`,
    woundDown: "The contract is wound down, and pays only claims.",
  }[phase];
}

async function hashAt(reader: ContractReader, count: number): Promise<string> {
  const { logHash } = await reader.entries({ after: count, max: 0, at: "latest" });
  if (logHash === undefined) throw behind();
  return logHash;
}

type Range = Record<"from" | "to", number> & Pick<Sources, "signal">;

/** The entries after `from`, up to `to`, as the latest block has them. */
export async function* entriesBetween(reader: ContractReader, { from, to, signal }: Range): AsyncGenerator<LogEntry, void, undefined> {
  for (let after = from; after < to;) {
    signal?.throwIfAborted();
    const { entries } = await reader.entries({ after, max: Math.min(PAGE_MAX, to - after), at: "latest" });
    if (entries.length === 0) throw behind();
    yield* entries;
    after += entries.length;
  }
}

/** The deposits less the payments among those entries. A cover is owed to nobody. */
async function netBetween(reader: ContractReader, range: Range): Promise<bigint> {
  let net = 0n;
  for await (const entry of entriesBetween(reader, range)) if (entry.kind !== "cover") net += netOf(entry);
  return net;
}

/** A binary search, since a hash covers all entries before it. Entries that the module no longer keeps are its oldest. */
async function findLastShared({ custody, signal }: Sources, reader: ContractReader, chain: CustodyStatus, countMax: number) {
  let shared: LogHead | undefined = { count: 0, logHash: firstLogHashOf(chain) };
  for (let [low, high] = [1, countMax]; low <= high;) {
    const count = Math.floor((low + high) / 2);
    const logHash = await custody.logHashAt(count, { signal });
    if (logHash !== undefined && logHash !== (await hashAt(reader, count))) high = count - 1;
    else [shared, low] = [logHash === undefined ? undefined : { count, logHash }, count + 1];
  }
  return shared;
}

const behind = (): EvmError => new EvmError("behind", "The EVM node's log became shorter while it was read. Try again.");
