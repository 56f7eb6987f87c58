/** The file of a wind-down, and having its claims paid (CU69). It needs no Sealstone node and no library, so it runs in any page. */

import type { Signer } from "../../../../client/signer.ts";
import { toHex } from "../../../../types/bytes.ts";
import { calldataOf, withoutPrefix } from "../crypto/abi.ts";
import { type ClaimLeaf, type ClaimTree, claimTreeOf } from "../crypto/claim_tree.ts";
import { claimSigningBytes, DEPLOYER, deploymentDataOf, keyClaimsAddressOf } from "../crypto/key_claims.ts";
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
  /** CU140: the creation code of the contract for the claims of keys, if there are any. */
  readonly keyClaimsCode?: string;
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
/** The same in the calldata of a key's claim. */
const KEY_PROOF_OFFSET = 6 * 32;
const keyClaimsAddresses = new WeakMap<WindDown, string>();
const trees = new WeakMap<readonly Claim[], ClaimTree>();

function treeOf(claims: readonly Claim[]): ClaimTree {
  const tree = trees.get(claims) ?? claimTreeOf(claims);
  trees.set(claims, tree);
  return tree;
}

/** Sorts the claims, and joins those of one account and address, since the contract would pay equal leaves only once. */
export function windDownOf(head: Omit<WindDown, "root" | "total" | "claims">, leaves: readonly ClaimLeaf[]): WindDown {
  const joined = new Map<string, ClaimLeaf>();
  for (const { account, to, amount, signsFor } of leaves) {
    const earlier = joined.get(account + to);
    if (amount > 0n)
      joined.set(account + to, { ...earlier, account, to, amount: amount + (earlier?.amount ?? 0n), ...(signsFor && { signsFor }) });
  }
  const claims = [...joined].sort(([left], [right]) => (left < right ? -1 : 1)).map(([, leaf], index) => ({ index, ...leaf }));
  return { ...head, root: treeOf(claims).root, total: claims.reduce((sum, { amount }) => sum + amount, 0n), claims };
}

/** JSON with one claim on each line, so that `grep` and `diff` work. */
export function formatWindDown({ claims, total, ...head }: WindDown): string {
  const lines = claims.map(({ account, to, amount, signsFor }) => JSON.stringify({ account, to, amount: `${amount}`, signsFor }));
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
    ...(json.keyClaimsCode !== undefined && { keyClaimsCode: codeOf(json.keyClaimsCode) }),
  };
  const leaves = json.claims.map(Object).map(({ account, to, amount, signsFor }, at) => ({
    account: bytes32Of(account, `The account of claim ${at + 1}`),
    to: addressOf(to, `The address of claim ${at + 1}`),
    amount: amountOf(amount),
    ...(signsFor !== undefined && { signsFor: bytes32Of(signsFor, `The first key of claim ${at + 1}`) }),
  }));
  const file = windDownOf(head, leaves);
  if (file.root !== hash("root") || file.total !== amountOf(json.total)) throw malformed("its claims do not give its root and total");
  return file;
}

/** The claims of a Sealstone account, or those that go to an EVM address. */
export function claimsOf({ claims }: WindDown, accountOrAddress: string): readonly Claim[] {
  const digits = withoutPrefix(accountOrAddress.trim());
  return claims.filter(({ account, to, signsFor }) => account === digits || signsFor === digits || to === `0x${digits}`);
}

/** CU140: whether the claim has no address of its own, and waits for a signature of its account's key. */
export function needsKey(file: WindDown, { to }: Claim): boolean {
  if (file.keyClaimsCode === undefined) return false;
  const address = keyClaimsAddresses.get(file) ?? keyClaimsAddressOf(file.keyClaimsCode);
  keyClaimsAddresses.set(file, address);
  return to === address;
}

export const isDeployed = async (provider: EvmProvider, address: string): Promise<boolean> =>
  (await ask(provider, "eth_getCode", address, "latest")) !== "0x";

/** Asks the contract what it has paid of a claim, and what it would pay now. Throws EvmError. */
export async function claimStatus(provider: EvmProvider, file: WindDown, claim: Claim): Promise<ClaimStatus> {
  const { account, to, amount } = claim;
  const { windDown, exitAtMs = 0, timeMs } = await readContract(provider, file).summary();
  if (windDown?.root !== file.root) return { stage: "unproposed", due: 0n, paid: 0n };
  const data = calldataOf("claimable((bytes32,address,uint256))", account, to, amount);
  const { big } = await callWords(provider, { to: file.contract, data });
  requireChain(big(0), file);
  const paid = needsKey(file, claim) ? await passedOnOf(provider, claim) : big(2);
  const figures = { claimableAtMs: exitAtMs, paid, due: big(2) + big(3) - paid };
  if (timeMs < exitAtMs) return { stage: "delayed", ...figures };
  return { stage: figures.due > 0n ? "due" : "paid", ...figures };
}

async function passedOnOf(provider: EvmProvider, { account, to, amount }: Claim): Promise<bigint> {
  if (!(await isDeployed(provider, to))) return 0n;
  return (await callWords(provider, { to, data: calldataOf("passedOn(bytes32,uint256)", account, amount) })).big(0);
}

export function claimCall({ claims }: WindDown, { index, account, to, amount }: Claim, recipient: string = to): string {
  const proof = treeOf(claims).proofOf(index);
  const words = [account, to, amount, addressOf(recipient, "The recipient"), PROOF_OFFSET, proof.length, ...proof];
  return calldataOf("claim((bytes32,address,uint256),address,bytes32[])", ...words);
}

/** Has a claim paid, and returns the transaction's hash once it is mined. Any wallet may send it, but only the claim's own address may
 *  name another `recipient`. A claim without an address needs the account's `signer`, and goes to `recipient` or else `from`. Throws
 *  EvmError. */
export async function sendClaim(
  wallet: EvmProvider,
  file: WindDown,
  claim: Claim,
  { from, recipient, signer }: { readonly from: string; readonly recipient?: string | undefined; readonly signer?: Signer | undefined },
): Promise<string> {
  if ((await claimStatus(wallet, file, claim)).stage === "unproposed")
    throw new EvmError("badInput", "The contract's owner has not proposed this file. Ask the venue for the right one.");
  const sender = addressOf(from, "The sender");
  if (!needsKey(file, claim)) return transact(wallet, file, { from: sender, data: claimCall(file, claim, recipient) });
  if (signer === undefined || (signer.signingKey ?? signer.id) !== claim.account)
    throw new EvmError("badInput", "This claim has no address, so it needs the key that signed for its account when the chain ended.");
  const data = await keyClaimCall(file, claim, { signer, recipient: addressOf(recipient ?? sender, "The recipient") });
  if (!(await isDeployed(wallet, claim.to)))
    await transact(wallet, { ...file, contract: DEPLOYER }, { from: sender, data: deploymentDataOf(file.keyClaimsCode as string) });
  return transact(wallet, { ...file, contract: claim.to }, { from: sender, data });
}

export async function keyClaimCall(
  { evmChainId, claims }: WindDown,
  { index, account, to, amount }: Claim,
  { signer, recipient }: { readonly signer: Pick<Signer, "sign">; readonly recipient: string },
): Promise<string> {
  const signature = toHex(new Uint8Array(await signer.sign(claimSigningBytes({ evmChainId, keyClaims: to, recipient }))));
  const proof = treeOf(claims).proofOf(index);
  const words = [account, amount, recipient, signature.slice(0, 64), signature.slice(64), KEY_PROOF_OFFSET, proof.length, ...proof];
  return calldataOf("claim(bytes32,uint256,address,bytes32[2],bytes32[])", ...words);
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

function codeOf(value: unknown): string {
  if (typeof value === "string" && value.length % 2 === 0 && /^[\da-f]+$/.test(value)) return value;
  throw malformed('"keyClaimsCode" must be hex digits');
}

function amountOf(value: unknown): bigint {
  if (typeof value === "string" && /^\d{1,38}$/.test(value)) return BigInt(value);
  throw malformed("an amount must be a string of digits");
}

const malformed = (why: string): EvmError =>
  new EvmError("badInput", `This is no file of \`custody wind-down\`: ${why}. Download it again.`);
