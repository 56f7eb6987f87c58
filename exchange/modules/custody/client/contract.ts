/** Reads the custody contract through an EIP-1193 provider. CU1: only by `eth_call`, since providers limit and cut `eth_getLogs`.
 *  CU30: each response names its chain, because one URL may stand for many nodes, and a wallet may switch chains at any time.
 *  Addresses are in lower case with 0x. Accounts, ids and hashes are 64 hex digits without it, as everywhere in Sealstone. */

import { InputError } from "../../../../types/assets/units.ts";
import { calldataOf, withoutPrefix } from "../crypto/abi.ts";
import { parseAddress } from "../crypto/address.ts";
import { type ContractVersion, entryOf, type LogEntry } from "../wire/log.ts";
import type { EvmAddress } from "../wire/terms.ts";
import type { SignedWithdrawal } from "../wire/typed_data.ts";
import { EvmError, evmErrorOf } from "./evm_error.ts";

/** EIP-1193, as wallets inject it. */
export interface EvmProvider {
  request(request: { readonly method: string; readonly params?: readonly unknown[] }): Promise<unknown>;
}

/** Where a venue's custody contract is. */
export interface ContractLocation {
  readonly evmChainId: number | bigint;
  readonly contract: string;
}

const PHASES = ["unopened", "open", "moving", "moved", "windingDown", "woundDown"] as const;
/** By the contract's number for them. */
const OUTCOMES = ["unrequested", "paid", "voided"] as const;
const FIRST_SUMMARY_WORDS = 15;

/** The contract's state. Amounts are in the token's smallest units. */
export interface ContractSummary {
  /** Of the block that was read. */
  readonly timeMs: number;
  readonly token: string;
  readonly owner: string;
  readonly balance: bigint;
  readonly count: number;
  readonly logHash: string;
  readonly isPaused: boolean;
  /** What the daily limit allows now. */
  readonly available: bigint;
  readonly dailyLimit: bigint;
  readonly depositMin: bigint;
  readonly payDelayMs: number;
  readonly changeDelayMs: number;
  readonly pendingCount: number;
  /** When the owner may enact its proposal, if there is one. */
  readonly changeAtMs: number | undefined;
  /** The first contract is always open, and has none of the optional fields. */
  readonly version: ContractVersion;
  readonly phase: (typeof PHASES)[number];
  /** What plain transfers have brought. */
  readonly surplus?: bigint | undefined;
  /** After an emergency rotation, nothing is paid before this time. Undefined once it has passed. */
  readonly heldUntilMs?: number | undefined;
  readonly exitDelayMs?: number | undefined;
  /** When the delay of the proposed move or wind-down ends. */
  readonly exitAtMs?: number | undefined;
  readonly predecessor?: EvmAddress | undefined;
  /** How many entries of the log are its predecessors'. */
  readonly firstCount?: number | undefined;
  readonly successor?: EvmAddress | undefined;
  readonly windDown?: { readonly root: string; readonly total: bigint; readonly claimed: bigint } | undefined;
}

/** Whether the contract's phase allows deposits and payments. It may still be paused. */
export const isOperating = ({ phase }: Pick<ContractSummary, "phase">): boolean => phase === "open" || phase === "moving";

export interface ContractSettings {
  readonly dailyLimit: bigint;
  readonly depositMin: bigint;
  readonly witnesses: readonly string[];
}

export interface ContractRoles {
  readonly witnesses: readonly string[];
  /** Those that have their right to pause. */
  readonly watchers: readonly string[];
  /** It means nothing unless the summary has `changeAtMs`. */
  readonly proposed: ContractSettings;
}

/** `logHash` is the hash after it. */
export type ContractEntry = LogEntry & { readonly logHash: string };

export interface LogPage {
  readonly timeMs: number;
  /** The length of the whole log. */
  readonly count: number;
  /** The hash before this page. Undefined if the log ends before it. */
  readonly logHash: string | undefined;
  readonly entries: readonly ContractEntry[];
}

export type PendingRequest = SignedWithdrawal & { readonly payableAtMs: number };

/** unrequested: it waits for signatures or for a relayer. delayed: for the delay. limited: for the daily limit. due: for a relayer. */
export type ContractStage =
  | { readonly stage: "unrequested" | "paid" | "voided" }
  | { readonly stage: "delayed" | "due" | "paused" | "limited"; readonly payableAtMs: number };

export type BlockTag = "latest" | "finalized";

/** The methods throw EvmError. */
export interface ContractReader {
  summary(): Promise<ContractSummary>;
  roles(): Promise<ContractRoles>;
  entries(page: { readonly after: number; readonly max: number; readonly at: BlockTag }): Promise<LogPage>;
  /** CU35: pages from the newest request down. A removal only moves a request down, so none that stays pending is skipped. */
  pending(): AsyncGenerator<PendingRequest, void, undefined>;
  withdrawalStage(id: string): Promise<ContractStage>;
}

/** A page costs about two million gas, far below what providers allow a call. */
export const PAGE_MAX = 200;

export function readContract(provider: EvmProvider, location: ContractLocation): ContractReader {
  const contract = addressOf(location.contract, "The contract");
  async function view(data: string, at: BlockTag = "latest"): Promise<Words & { readonly timeMs: number }> {
    const words = await callWords(provider, { to: contract, data, at });
    requireChain(words.big(0), location);
    return { ...words, timeMs: 1_000 * words.number(1) };
  }
  const summary = async (): Promise<ContractSummary> => summaryOf(await view(calldataOf("summary()")));
  /** A contract's predecessor never changes, so it is read once. */
  let earlier: { readonly reader: ContractReader | undefined } | undefined;
  async function stageBeforeMove(id: string): Promise<ContractStage> {
    earlier ??= await summary().then(({ predecessor }) => ({
      reader: predecessor && readContract(provider, { evmChainId: location.evmChainId, contract: predecessor }),
    }));
    const stage = (await earlier?.reader?.withdrawalStage(id))?.stage;
    return { stage: stage === "paid" || stage === "voided" ? stage : "unrequested" };
  }
  return {
    summary,
    async roles() {
      const { list, address, big, offset } = await view(calldataOf("roles()"));
      const next = offset(4);
      const proposed = { dailyLimit: big(next), depositMin: big(next + 1), witnesses: list(next + offset(next + 2), 1, address) };
      return { witnesses: list(offset(2), 1, address), watchers: list(offset(3), 1, address), proposed };
    },
    async entries({ after, max, at: tag }) {
      const words = await view(calldataOf("entries(uint256,uint256)", after, max), tag);
      const { timeMs, list, number, hex, offset } = words;
      const entries = list(offset(4), 4, (at) => entryAt(words, at));
      return { timeMs, count: number(2), logHash: number(2) < after ? undefined : hex(3), entries };
    },
    async *pending() {
      for (let end = Number.MAX_SAFE_INTEGER; end > 0;) {
        const words = await view(calldataOf("pending(uint256,uint256)", end, PAGE_MAX));
        yield* words.list(words.offset(3), 6, (at) => requestOf(words, at)).toReversed();
        if (words.number(2) >= end) throw malformed();
        end = words.number(2);
      }
    },
    async withdrawalStage(id) {
      const { timeMs, number } = await view(calldataOf("progress(bytes32)", bytes32Of(id, "A withdrawal's id")));
      const payableAtMs = 1_000 * number(3);
      if (payableAtMs === 0) return number(2) === 0 ? stageBeforeMove(id) : { stage: known(OUTCOMES[number(2)]) };
      if (number(4) === 1) return { stage: "paused", payableAtMs };
      if (timeMs < payableAtMs) return { stage: "delayed", payableAtMs };
      return { stage: number(5) === 1 ? "limited" : "due", payableAtMs };
    },
  };
}

function summaryOf(words: Words & { readonly timeMs: number }): ContractSummary {
  const { timeMs, length, address, big, number, hex } = words;
  if (length === FIRST_SUMMARY_WORDS) return { ...sharedSummaryOf(words), version: 1, phase: "open" };
  return {
    ...sharedSummaryOf(words),
    version: 2,
    phase: known(PHASES[number(15)]),
    surplus: big(16),
    heldUntilMs: 1_000 * number(17) > timeMs ? 1_000 * number(17) : undefined,
    exitDelayMs: 1_000 * number(18),
    predecessor: big(19) === 0n ? undefined : address(19),
    exitAtMs: number(20) === 0 ? undefined : 1_000 * number(20),
    successor: big(21) === 0n ? undefined : address(21),
    windDown: big(23) === 0n ? undefined : { root: hex(22), total: big(23), claimed: big(24) },
    firstCount: number(25),
  };
}

const sharedSummaryOf = ({ timeMs, address, big, number, hex }: Words & { readonly timeMs: number }) => ({
  timeMs,
  token: address(2),
  owner: address(3),
  balance: big(4),
  count: number(5),
  logHash: hex(6),
  isPaused: number(7) === 1,
  available: big(8),
  dailyLimit: big(9),
  depositMin: big(10),
  payDelayMs: 1_000 * number(11),
  changeDelayMs: 1_000 * number(12),
  pendingCount: number(13),
  changeAtMs: number(14) === 0 ? undefined : 1_000 * number(14),
});

const entryAt = ({ number, hex }: Words, at: number): ContractEntry => ({
  ...known(entryOf(number(at), { value: hex(at + 1), subject: hex(at + 2) })),
  logHash: hex(at + 3),
});

function known<Value>(value: Value | undefined): Value {
  if (value === undefined) throw malformed();
  return value;
}

const requestOf = ({ hex, address, big, number }: Words, at: number): PendingRequest => ({
  id: hex(at),
  to: address(at + 1),
  amount: big(at + 2),
  count: number(at + 3),
  logHash: hex(at + 4),
  payableAtMs: 1_000 * number(at + 5),
});

/** An ABI-encoded result, read by the index of a word. */
export interface Words {
  readonly length: number;
  readonly hex: (at: number) => string;
  readonly big: (at: number) => bigint;
  readonly number: (at: number) => number;
  readonly address: (at: number) => EvmAddress;
  /** The index that the word at `at` points to. */
  readonly offset: (at: number) => number;
  /** The array whose length stands at `at`, and whose items have `width` words. */
  readonly list: <Item>(at: number, width: number, read: (at: number) => Item) => readonly Item[];
}

export function wordsOf(result: unknown): Words {
  if (typeof result !== "string" || !/^0x[0-9a-f]*$/i.test(result)) throw malformed();
  const digits = withoutPrefix(result);
  function hex(at: number): string {
    if (!Number.isInteger(at) || 64 * (at + 1) > digits.length) throw malformed();
    return digits.slice(64 * at, 64 * (at + 1));
  }
  const big = (at: number): bigint => BigInt(`0x${hex(at)}`);
  function number(at: number): number {
    if (big(at) > Number.MAX_SAFE_INTEGER) throw malformed();
    return Number(big(at));
  }
  return {
    length: digits.length / 64,
    hex,
    big,
    number,
    address: (at) => `0x${hex(at).slice(24)}`,
    offset: (at) => number(at) / 32,
    list(at, width, read) {
      hex(at + width * number(at));
      return Array.from({ length: number(at) }, (_, index) => read(at + 1 + width * index));
    },
  };
}

export async function callWords(
  provider: EvmProvider,
  { to, data, at = "latest" }: { readonly to: string; readonly data: string; readonly at?: BlockTag },
): Promise<Words> {
  const result = await ask(provider, "eth_call", { to, data }, at);
  if (result === "0x") throw new EvmError("noContract", `The EVM node has no contract at ${to} in its ${at} block.`);
  return wordsOf(result);
}

export const decimalsOf = async (provider: EvmProvider, token: string): Promise<number> =>
  (await callWords(provider, { to: token, data: calldataOf("decimals()") })).number(0);

export async function ask(provider: EvmProvider, method: string, ...params: readonly unknown[]): Promise<unknown> {
  try {
    return await provider.request({ method, params });
  } catch (error) {
    throw evmErrorOf(error);
  }
}

/** A JSON-RPC quantity. Some wallets give a number. */
export function quantityOf(value: unknown): bigint {
  if (Number.isSafeInteger(value) || (typeof value === "string" && /^0x[0-9a-f]{1,64}$/i.test(value))) return BigInt(value as string);
  throw malformed();
}

export function requireChain(found: bigint, { evmChainId }: Pick<ContractLocation, "evmChainId">): void {
  if (found !== BigInt(evmChainId))
    throw new EvmError("wrongChain", `The wallet or EVM node is on chain ${found}, but the custody contract is on chain ${evmChainId}.`);
}

/** `what` begins the message. It does not repeat `text`, which may be a key given by mistake. */
export function addressOf(text: string, what: string): EvmAddress {
  try {
    return parseAddress(text, what);
  } catch (error) {
    throw error instanceof InputError ? new EvmError("badInput", `${error.message}.`) : error;
  }
}

export function bytes32Of(text: string, what: string): string {
  const digits = withoutPrefix(String(text).trim());
  if (!/^[0-9a-f]{64}$/.test(digits)) throw new EvmError("badInput", `${what} must have 64 hex digits.`);
  return digits;
}

const malformed = (): EvmError => new EvmError("unanswered", "The EVM node sent a malformed response.");
