/** A customer's side of the custody contract, through a wallet's EIP-1193 provider. It needs no library, so it runs in any page. */

import { formatUnits } from "../../../../types/assets/units.ts";
import { calldataOf, keccakOf } from "../crypto/abi.ts";
import { boundsLosses } from "../versions.ts";
import {
  addressOf,
  ask,
  bytes32Of,
  type ContractLocation,
  type ContractStage,
  type ContractSummary,
  callWords,
  decimalsOf,
  type EvmProvider,
  isOperating,
  quantityOf,
  readContract,
  requireChain,
  wordsOf,
} from "./contract.ts";
import { EvmError, NEEDS_VERSION_2, REFUSALS } from "./evm_error.ts";
import { switchWallet } from "./wallet_chains.ts";

/** What a wallet asks the venue's chain before a deposit. Without them it knows no chain, and deposits unchecked. */
export interface WalletChecks {
  /** CU123: whether the chain has a deficit now. */
  readonly askDeficit: (signal?: AbortSignal) => Promise<boolean>;
  /** CL52: throws ClientError for a program, and for another's account that is not open. */
  readonly checkAccount: (account: string, deposit: Pick<WalletDeposit, "open" | "signal">) => Promise<void>;
}

/** What a wallet needs of `client.custody.terms()`. */
interface WalletTerms extends ContractLocation, Partial<WalletChecks> {
  /** Of the module. With it, the wallet refuses a deposit that the chain would not credit. */
  readonly version?: number | undefined;
  /** The token's symbol, for messages. */
  readonly symbol?: string | undefined;
}

/** A deposit into a Sealstone account. */
export interface WalletDeposit {
  /** The wallet's address. */
  readonly from: string;
  readonly account: string;
  /** In the token's smallest units. */
  readonly amount: bigint;
  /** Accepts another account than the client's although it is not open. The deposit opens it. */
  readonly open?: boolean | undefined;
  /** Deposits although the chain has a deficit, or cannot be asked. The deposit may then be withheld. */
  readonly acceptDeficit?: boolean | undefined;
  /** Called before each prompt of the wallet, and again with the transaction's hash. */
  readonly onStage?: ((stage: "approve" | "deposit", transaction: string | undefined) => void) | undefined;
  /** Ends the wait. A transaction that was sent may still be mined. */
  readonly signal?: AbortSignal | undefined;
}

/** A deposit in the contract's log. It is credited once the module's count has reached `entry`. */
export interface LoggedDeposit {
  readonly entry: number;
  readonly account: string;
  /** What has arrived, after any fee of the token. */
  readonly amount: bigint;
}

/** A reorganisation may move a deposit that is only mined, so its `entry` is certain once it is finalized. */
export type WalletDepositStage = { readonly stage: "pending" | "failed" } | ({ readonly stage: "mined" | "finalized" } & LoggedDeposit);

/** Every method checks the chain id, and throws EvmError. A deposit's check of its account throws ClientError. */
export interface CustodyWallet {
  /** Asks the wallet to switch to the contract's chain, unless it is there. It offers to add a rollup that the wallet lacks. */
  switchChain(): Promise<void>;
  terms(): Promise<ContractSummary & { readonly decimals: number }>;
  /** In the token's smallest units. */
  balanceOf(address: string): Promise<bigint>;
  /** Approves exactly the amount if the allowance is too low, and deposits it. Resolves when the deposit is mined, which is
   *  before the chain credits or withholds it: `deposits` of the client shows that. */
  deposit(deposit: WalletDeposit): Promise<LoggedDeposit & { readonly transaction: string }>;
  depositStage(transaction: string): Promise<WalletDepositStage>;
  withdrawalStage(id: string): Promise<ContractStage>;
}

export interface EvmReceipt {
  readonly status?: unknown;
  readonly contractAddress?: unknown;
  readonly logs?: readonly { readonly address?: string; readonly topics?: readonly string[]; readonly data?: string }[];
}

/** CU31: a padded address, or the prefix "sealstone " of a module's account. */
const KEYLESS = /^0{24}|0{24}$|^7365616c73746f6e6520/;
const POLL_MS = { first: 50, max: 2_000 } as const;
/** Three storage slots that were 0 meanwhile. */
const GAS_MARGIN = 60_000n;
const MINED_MS_MAX = 30 * 60_000;
/** How long a provider's other nodes may take to see a block that one of them has reported. */
const SPREAD_MS_MAX = 60_000;

/** Deposits into a venue's custody contract with a wallet, and reads the stages of deposits and withdrawals. */
export function custodyWallet(provider: EvmProvider, location: WalletTerms): CustodyWallet {
  const reader = readContract(provider, location);
  const contract = addressOf(location.contract, "The contract");
  const chainId = `0x${location.evmChainId.toString(16)}`;
  const chainNow = async (): Promise<bigint> => quantityOf(await ask(provider, "eth_chainId"));
  const checkChain = async (): Promise<void> => requireChain(await chainNow(), location);
  const readToken = async (to: string, data: string): Promise<bigint> => (await callWords(provider, { to, data })).big(0);

  async function terms(): ReturnType<CustodyWallet["terms"]> {
    await checkChain();
    const summary = await reader.summary();
    return { ...summary, decimals: await decimalsOf(provider, summary.token) };
  }

  async function deposit({ amount, open, acceptDeficit, onStage, signal, ...given }: WalletDeposit): ReturnType<CustodyWallet["deposit"]> {
    const [from, account] = [addressOf(given.from, "The sender"), bytes32Of(given.account, "The account")];
    if (KEYLESS.test(account)) throw new EvmError("badInput", REFUSALS.BadAccount);
    if (typeof amount !== "bigint") throw new EvmError("badInput", "The amount must be a bigint of the token's smallest units.");
    await location.checkAccount?.(account, { open, signal });
    const { token, decimals, depositMin, isPaused, phase, version } = await terms();
    if (version > (location.version ?? version)) throw new EvmError("badInput", `Nothing was sent. ${NEEDS_VERSION_2}`);
    if (!isOperating({ phase })) throw new EvmError("paused", REFUSALS.IsClosed);
    if (isPaused) throw new EvmError("paused", REFUSALS.IsPaused);
    const moneyOf = (units: bigint): string => `${formatUnits(units, decimals)} ${location.symbol ?? "of the token"}`;
    if (amount < depositMin) throw new EvmError("belowMinimum", `The minimum deposit is ${moneyOf(depositMin)}.`);
    const balance = await readToken(token, calldataOf("balanceOf(address)", from));
    if (balance < amount) throw new EvmError("fundsTooLow", `${from} has only ${moneyOf(balance)}.`);
    async function send(stage: "approve" | "deposit", to: string, data: string) {
      // An approval can take half an hour, so each transaction has its own check.
      if (acceptDeficit !== true) await requireNoDeficit(location, signal);
      await checkChain();
      const gas = `0x${(await gasFor(provider, { from, to, data })).toString(16)}`;
      signal?.throwIfAborted();
      onStage?.(stage, undefined);
      const transaction = String(await ask(provider, "eth_sendTransaction", { from, to, data, gas, chainId }));
      onStage?.(stage, transaction);
      return transaction;
    }
    const allowance = () => readToken(token, calldataOf("allowance(address,address)", from, contract));
    const allowed = await allowance();
    if (allowed < amount) {
      // Some tokens, such as USDT, change an allowance only from or to 0.
      for (const each of allowed === 0n ? [amount] : [0n, amount]) {
        const transaction = await send("approve", token, calldataOf("approve(address,uint256)", contract, each));
        const isApproved = () => allowance().then((now) => (each === 0n ? now === 0n : now >= each));
        await untilApproved(provider, { transaction, isApproved, signal });
      }
    }
    const transaction = await send("deposit", contract, calldataOf("deposit(bytes32,uint256)", account, amount));
    const logged = depositIn(await untilMined(provider, transaction, signal), contract);
    if (logged === undefined) throw new EvmError("reverted", `Transaction ${transaction} has deposited nothing.`);
    return { transaction, ...logged };
  }

  return {
    async switchChain() {
      if ((await chainNow()) !== BigInt(chainId)) await switchWallet(provider, Number(location.evmChainId));
      await checkChain();
    },
    terms,
    async balanceOf(address) {
      await checkChain();
      return readToken((await reader.summary()).token, calldataOf("balanceOf(address)", addressOf(address, "The holder")));
    },
    deposit,
    async depositStage(transaction) {
      await checkChain();
      const receipt = await receiptOf(provider, transaction);
      const logged = receipt && depositIn(receipt, contract);
      if (logged === undefined) return { stage: receipt === undefined ? "pending" : "failed" };
      return { stage: (await isFinalized(provider, receipt)) ? "finalized" : "mined", ...logged };
    },
    withdrawalStage: (id) => checkChain().then(() => reader.withdrawalStage(id)),
  };
}

/** CU123: the one place that refuses a deposit for the site, the command and the SDK. */
async function requireNoDeficit({ askDeficit, version = 3 }: WalletTerms, signal: AbortSignal | undefined): Promise<void> {
  const hasDeficit = await askDeficit?.(signal).catch(() => {
    signal?.throwIfAborted();
    // Earlier versions withhold nothing, and released programs deposit there without a node. The question only notices a raise.
    if (!boundsLosses(version)) return false;
    throw new EvmError("unanswered", "Nothing was deposited, since the venue could not be asked whether it has a deficit. Try again.");
  });
  if (hasDeficit) throw new EvmError("deficit", "Nothing was deposited, since the venue has a deficit. Wait until it has covered that.");
}

/** A gas limit for the call, or the contract's refusal. An exact estimate is too little if another transaction changes the bucket first.
 *  It is made at the latest block, since an unmined transaction that this one replaces would make it look like a repeat. */
export async function gasFor(provider: EvmProvider, call: object): Promise<bigint> {
  const gas = quantityOf(await ask(provider, "eth_estimateGas", call, "latest"));
  return gas + gas / 10n + GAS_MARGIN;
}

/** An approval that was sped up in the wallet has another hash, so its effect counts as well as its receipt. */
async function untilApproved(
  provider: EvmProvider,
  {
    transaction,
    isApproved,
    signal,
  }: Readonly<{ transaction: string; isApproved: () => Promise<boolean>; signal: AbortSignal | undefined }>,
): Promise<void> {
  const seen = await poll(async () => (await isApproved()) || receiptOf(provider, transaction), { msMax: MINED_MS_MAX, signal });
  if (seen === true) return;
  requireSuccess(transaction, seen);
  const isSeen = await poll(async () => (await isApproved()) || undefined, { msMax: SPREAD_MS_MAX, signal });
  if (isSeen === undefined) throw new EvmError("reverted", "Less than the amount was approved. Nothing was deposited.");
}

/** Throws EvmError if the transaction fails, or is not mined in half an hour. */
export async function untilMined(provider: EvmProvider, transaction: string, signal?: AbortSignal): Promise<EvmReceipt> {
  return requireSuccess(transaction, await poll(() => receiptOf(provider, transaction), { msMax: MINED_MS_MAX, signal }));
}

function requireSuccess(transaction: string, receipt: EvmReceipt | undefined): EvmReceipt {
  const advice = "It may have been replaced, or may still be mined, so look it up before you send another.";
  if (receipt === undefined) throw new EvmError("unanswered", `Transaction ${transaction} is not mined yet. ${advice}`);
  if (quantityOf(receipt.status) !== 1n) throw new EvmError("reverted", `Transaction ${transaction} has failed.`);
  return receipt;
}

/** The first defined result, or undefined at the deadline. It outlasts the node's errors, since the transaction is under way. */
export async function poll<Value>(
  look: () => Promise<Value | undefined>,
  { msMax, signal }: { readonly msMax: number; readonly signal: AbortSignal | undefined },
): Promise<Value | undefined> {
  const untilMs = performance.now() + msMax;
  for (let ms: number = POLL_MS.first; performance.now() < untilMs; ms = Math.min(1.5 * ms, POLL_MS.max)) {
    signal?.throwIfAborted();
    try {
      const value = await look();
      if (value !== undefined) return value;
    } catch (error) {
      if (!(error instanceof EvmError)) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, ms));
  }
  return undefined;
}

async function receiptOf(provider: EvmProvider, transaction: string): Promise<EvmReceipt | undefined> {
  const receipt = await ask(provider, "eth_getTransactionReceipt", `0x${bytes32Of(transaction, "A transaction's hash")}`);
  return typeof Object(receipt).blockNumber === "string" ? (receipt as EvmReceipt) : undefined;
}

/** By block numbers, since a wallet's node may have pruned the finalized state. */
async function isFinalized(provider: EvmProvider, receipt: unknown): Promise<boolean> {
  const block = await ask(provider, "eth_getBlockByNumber", "finalized", false);
  return block !== null && quantityOf(Object(block).number) >= quantityOf(Object(receipt).blockNumber);
}

function depositIn({ logs = [] }: EvmReceipt, contract: string): LoggedDeposit | undefined {
  const topic = `0x${keccakOf("Deposited(uint256,bytes32,address,uint256)")}`;
  const log = logs.find(({ address, topics }) => address?.toLowerCase() === contract && topics?.[0] === topic);
  if (log === undefined) return undefined;
  return { entry: wordsOf(log.topics?.[1]).number(0), account: wordsOf(log.topics?.[2]).hex(0), amount: wordsOf(log.data).big(1) };
}
