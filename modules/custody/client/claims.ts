/** The file of a wind-down, and having its claims paid (CU69). It needs no Sealstone node and no library, so it runs in any page. */

import { calldataOf, withoutPrefix } from "../crypto/abi.ts";
import { type ClaimLeaf, type ClaimTree, claimTreeOf } from "../crypto/claim_tree.ts";
import type { LogHead } from "../wire/log.ts";
import type { Deployment } from "../wire/typed_data.ts";
import { addressOf, ask, bytes32Of, callWords, type EvmProvider, readContract, requireChain } from "./contract.ts";
import { EvmError } from "./evm_error.ts";
import { gasFor, untilMined } from "./wallet.ts";

/** One claim of a wind-down, and its position in the file. */
export interface Claim extends ClaimLeaf {
  readonly index: number;
}

/** What `custody wind-down` writes. `count` and `logHash` are the contract's, and `height` and `stateRoot` the chain's. */
export interface WindDown extends Deployment, LogHead {
  readonly decimals: number;
  readonly height: number;
  readonly stateRoot: string;
  readonly root: string;
  readonly total: bigint;
  /** In ascending order of account and address. */
  readonly claims: readonly Claim[];
}

/** Where a claim stands. After a shortfall, a paid claim becomes due again when more money arrives. */
export interface ClaimStatus {
  readonly stage: "unproposed" | "delayed" | "due" | "paid";
  readonly claimableAtMs?: number | undefined;
  readonly due: bigint;
  readonly paid: bigint;
}

/** Where the proof begins in the calldata of `claim`: after five words. */
const PROOF_OFFSET = 5 * 32;
const trees = new WeakMap<readonly Claim[], ClaimTree>();

function treeOf(claims: readonly Claim[]): ClaimTree {
  const tree = trees.get(claims) ?? claimTreeOf(claims);
  trees.set(claims, tree);
  return tree;
}

/** Sorts the claims, and joins those of one account and address, since the contract would pay equal leaves only once. */
export function windDownOf(head: Omit<WindDown, "root" | "total" | "claims">, leaves: readonly ClaimLeaf[]): WindDown {
  const joined = new Map<string, ClaimLeaf>();
  for (const { account, to, amount } of leaves)
    if (amount > 0n) joined.set(account + to, { account, to, amount: amount + (joined.get(account + to)?.amount ?? 0n) });
  const claims = [...joined].sort(([left], [right]) => (left < right ? -1 : 1)).map(([, leaf], index) => ({ index, ...leaf }));
  return { ...head, root: treeOf(claims).root, total: claims.reduce((sum, { amount }) => sum + amount, 0n), claims };
}

/** JSON with one claim on each line, so that `grep` and `diff` work. */
export function formatWindDown({ claims, total, ...head }: WindDown): string {
  const lines = claims.map(({ account, to, amount }) => JSON.stringify({ account, to, amount: `${amount}` }));
  return `${JSON.stringify({ ...head, total: `${total}` }).slice(0, -1)},"claims":[\n${lines.join(",\n")}\n]}\n`;
}

/** Reads the file of a wind-down, and checks its root and total. Throws EvmError "badInput". */
export function parseWindDown(text: string): WindDown {
  const json = jsonOf(text);
  if (!Array.isArray(json.claims)) throw malformed("it lists no claims");
  const hash = (name: string): string => bytes32Of(String(json[name]), `The file's "${name}"`);
  function integer(name: string, max = Number.MAX_SAFE_INTEGER): number {
    const value = json[name];
    if (typeof value === "number" && Number.isInteger(value) && value >= 0 && value <= max) return value;
    throw malformed(`"${name}" must be a whole number up to ${max}`);
  }
  const head = {
    evmChainId: integer("evmChainId"),
    contract: addressOf(String(json.contract), "The file's contract"),
    decimals: integer("decimals", 255),
    height: integer("height"),
    stateRoot: hash("stateRoot"),
    count: integer("count"),
    logHash: hash("logHash"),
  };
  const leaves = json.claims.map(Object).map(({ account, to, amount }, at) => ({
    account: bytes32Of(account, `The account of claim ${at + 1}`),
    to: addressOf(to, `The address of claim ${at + 1}`),
    amount: amountOf(amount),
  }));
  const file = windDownOf(head, leaves);
  if (file.root !== hash("root") || file.total !== amountOf(json.total)) throw malformed("its claims do not give its root and total");
  return file;
}

/** The claims of a Sealstone account, or those that go to an EVM address. */
export function claimsOf({ claims }: WindDown, accountOrAddress: string): readonly Claim[] {
  const digits = withoutPrefix(accountOrAddress.trim());
  return claims.filter(({ account, to }) => account === digits || to === `0x${digits}`);
}

/** Asks the contract what it has paid of a claim, and what it would pay now. Throws EvmError. */
export async function claimStatus(provider: EvmProvider, file: WindDown, { account, to, amount }: Claim): Promise<ClaimStatus> {
  const { windDown, exitAtMs = 0, timeMs } = await readContract(provider, file).summary();
  if (windDown?.root !== file.root) return { stage: "unproposed", due: 0n, paid: 0n };
  const data = calldataOf("claimable((bytes32,address,uint256))", account, to, amount);
  const { big } = await callWords(provider, { to: file.contract, data });
  requireChain(big(0), file);
  const figures = { claimableAtMs: exitAtMs, paid: big(2), due: big(3) };
  if (timeMs < exitAtMs) return { stage: "delayed", ...figures };
  return { stage: figures.due > 0n ? "due" : "paid", ...figures };
}

export function claimCall({ claims }: WindDown, { index, account, to, amount }: Claim, recipient: string = to): string {
  const proof = treeOf(claims).proofOf(index);
  const words = [account, to, amount, addressOf(recipient, "The recipient"), PROOF_OFFSET, proof.length, ...proof];
  return calldataOf("claim((bytes32,address,uint256),address,bytes32[])", ...words);
}

/** Has a claim paid, and returns the transaction's hash once it is mined. Any wallet may send it, but only the claim's own address may
 *  name another `recipient`. Throws EvmError. */
export async function sendClaim(
  wallet: EvmProvider,
  file: WindDown,
  claim: Claim,
  { from, recipient }: { readonly from: string; readonly recipient?: string | undefined },
): Promise<string> {
  if ((await claimStatus(wallet, file, claim)).stage === "unproposed")
    throw new EvmError("badInput", "The contract's owner has not proposed this file. Ask the venue for the right one.");
  return transact(wallet, file, { from: addressOf(from, "The sender"), data: claimCall(file, claim, recipient) });
}

/** Calls the contract, and returns the transaction's hash once it is mined. A refusal is thrown before anything is sent. */
export async function transact(
  wallet: EvmProvider,
  { evmChainId, contract: to }: Deployment,
  call: Readonly<Record<"from" | "data", string>>,
): Promise<string> {
  const gas = `0x${(await gasFor(wallet, { ...call, to })).toString(16)}`;
  const transaction = String(await ask(wallet, "eth_sendTransaction", { ...call, to, gas, chainId: `0x${evmChainId.toString(16)}` }));
  await untilMined(wallet, transaction);
  return transaction;
}

function jsonOf(text: string): Readonly<Record<string, unknown>> {
  try {
    // Trimming also removes a byte order mark.
    return Object(JSON.parse(text.trim()));
  } catch {
    throw malformed("it is not JSON, or was cut off");
  }
}

function amountOf(value: unknown): bigint {
  if (typeof value === "string" && /^\d{1,38}$/.test(value)) return BigInt(value);
  throw malformed("an amount must be a string of digits");
}

const malformed = (why: string): EvmError =>
  new EvmError("badInput", `This is no file of \`custody wind-down\`: ${why}. Download it again.`);
