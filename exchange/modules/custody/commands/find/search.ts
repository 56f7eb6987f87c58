/** CU89: `findTransfers` says where the deposits and withdrawals of a transaction, an address or an account stand. */

import type { Client } from "../../../../../client/modules/client.ts";
import type { TransactionHash } from "../../../../../types/ids.ts";
import { custody as api } from "../../api.ts";
import { amountOf } from "../../client/context.ts";
import { addressOf, ask, type EvmProvider, quantityOf, readContract, wordsOf } from "../../client/contract.ts";
import { EvmError } from "../../client/evm_error.ts";
import { custody as extension } from "../../client/index.ts";
import type { EvmReceipt } from "../../client/wallet.ts";
import { keccakOf } from "../../crypto/abi.ts";
import { returnsTransfers } from "../../versions.ts";
import { returnIdOf } from "../../wire/log.ts";
import { dateOf, lineageOf } from "../evm/audit.ts";
import { type FoundTransfer, type Search, type Standing, standing } from "./context.ts";
import { depositsFrom, depositsIn, depositsOfAccount, describeDeposits, type EvmLog } from "./deposits.ts";
import { findWithdrawals, withdrawalById } from "./withdrawals.ts";

export interface FindOptions {
  readonly client: Client;
  readonly evm: EvmProvider;
  /** How many of the newest entries and events are searched. Default: 10,000. */
  readonly depth?: number | undefined;
}

/** What `findTransfers` returns. */
export interface FoundTransfers {
  readonly transfers: readonly FoundTransfer[];
  /** Sentences on what could not be searched. Only without any does an empty list mean that there is nothing. */
  readonly gaps: readonly string[];
}

export const DEPTH = 10_000;
const topicOf = (event: string): string => `0x${keccakOf(event)}`;
const TRANSFER = topicOf("Transfer(address,address,uint256)");
/** The last topic of each is a withdrawal's id. */
const OF_WITHDRAWALS = [
  "Requested(bytes32,address,uint256,uint64)",
  "Paid(uint256,bytes32,address,uint256)",
  "Voided(uint256,bytes32)",
].map(topicOf);

/** Takes a transaction's hash of either chain, a withdrawal's id, an account, or an EVM address. Both sides are one node's word. Throws
 *  ClientError or EvmError if a side cannot be read. */
export async function findTransfers(text: string, { client, evm, depth = DEPTH }: FindOptions): Promise<FoundTransfers> {
  const [, digits] = /^\s*(?:0x)?([0-9a-f]{40}|[0-9a-f]{64})\s*$/i.exec(text) ?? [];
  if (digits === undefined)
    throw new EvmError("badInput", "Give an address of 40 hex digits, or a transaction's hash, a withdrawal's id or an account of 64.");
  const address = digits.length === 40 ? addressOf(`0x${digits}`, "The address") : undefined;
  const { custody } = client.use(extension);
  const status = await custody.status();
  const reader = readContract(evm, status);
  const summary = await reader.summary();
  const contracts = await lineageOf(evm, status);
  const search: Search = { client, custody, raw: client.use(api).custody, evm, reader, status, summary, contracts, depth, gaps: new Set() };
  const transfers = address === undefined ? await byHash(search, digits.toLowerCase()) : await byAddress(search, address);
  return { transfers, gaps: [...search.gaps] };
}

const byAddress = async (search: Search, address: string): Promise<readonly FoundTransfer[]> => [
  ...(await depositsFrom(search, address)),
  ...(await findWithdrawals(search, { matches: ({ to }) => to === address })),
];

const byAccount = async (search: Search, account: string): Promise<readonly FoundTransfer[]> => [
  ...(await depositsOfAccount(search, account)),
  ...(await findWithdrawals(search, { where: { account }, matches: (each) => each.account === account })),
];

/** All four kinds have 64 digits. */
async function byHash(search: Search, hash: string): Promise<readonly FoundTransfer[]> {
  for (const look of [withdrawalById, byAccount, byOwnTransaction, byEvmTransaction]) {
    const found = await look(search, hash);
    if (found.length > 0) return found;
  }
  search.gaps.add("An EVM node may have dropped an unmined transaction, or its index of old ones.");
  return [];
}

const transactionAt = (id: string, where: Standing): readonly FoundTransfer[] => [{ type: "transaction", id, ...where }];

async function byOwnTransaction(search: Search, hash: string): Promise<readonly FoundTransfer[]> {
  const known = await search.client.read((rpc) => rpc.transaction(hash as TransactionHash));
  if (known.type === "unknown") return [];
  if (known.type === "pending" || known.type === "ordered")
    return transactionAt(hash, standing("pending", "validators", "It is not executed yet."));
  const found = await findWithdrawals(search, { height: known.height, matches: ({ transaction }) => transaction === hash });
  return found.length > 0
    ? found
    : transactionAt(hash, standing("unrelated", "nobody", "It has made no withdrawal. `sealstone query transaction` shows its result."));
}

async function byEvmTransaction(search: Search, hash: string): Promise<readonly FoundTransfer[]> {
  const { evm, contracts } = search;
  const receipt = (await ask(evm, "eth_getTransactionReceipt", `0x${hash}`)) as EvmReceipt | null;
  if (receipt === null)
    return (await ask(evm, "eth_getTransactionByHash", `0x${hash}`)) === null
      ? []
      : transactionAt(hash, standing("pending", "evm", "It is not mined yet."));
  if (quantityOf(receipt.status) !== 1n) return transactionAt(hash, standing("failed", "customer", "It has reverted, and moved no token."));
  const { logs = [] } = receipt;
  const own = logs.filter(({ address = "" }) => contracts.includes(address.toLowerCase()));
  const found = [...(await describeDeposits(search, depositsIn(own)))];
  for (const { topics = [] } of own)
    if (OF_WITHDRAWALS.includes(topics[0] ?? "")) found.push(...(await withdrawalById(search, wordsOf(topics.at(-1)).hex(0))));
  if (own.length === 0) for (const log of logs) found.push(...(await plainTransferIn(search, log, hash)));
  const detail = "It has made no deposit, and names no withdrawal that this node knows. An approval alone moves nothing.";
  return found.length > 0 ? found : transactionAt(hash, standing("unrelated", "nobody", detail));
}

async function plainTransferIn(
  search: Search,
  { address: token = "", topics = [], data }: EvmLog,
  id: string,
): Promise<readonly FoundTransfer[]> {
  const { contracts, status, summary } = search;
  if (topics[0] !== TRANSFER || topics.length !== 3 || !contracts.includes(wordsOf(topics[2]).address(0))) return [];
  if (token.toLowerCase() !== summary.token)
    return transactionAt(id, standing("lost", "nobody", `It has sent another token, ${token}, which the contract cannot move.`));
  const amount = amountOf(status, wordsOf(data).big(0));
  return [{ type: "transfer", id, address: wordsOf(topics[1]).address(0), amount, ...(await returnOf(search, id)) }];
}

async function returnOf({ reader, summary }: Search, transaction: string): Promise<Standing> {
  const plain = "A plain transfer credits nobody.";
  if (!returnsTransfers(summary.version)) return standing("uncredited", "venue", `${plain} The first contract cannot return it.`);
  const request = await reader.withdrawalStage(returnIdOf(transaction));
  if (request.stage === "paid") return standing("returned", "nobody", `${plain} It was returned.`);
  if ("payableAtMs" in request)
    return standing("returning", "venue", `${plain} Its return can be paid from ${dateOf(request.payableAtMs)}.`);
  return standing("uncredited", "venue", `${plain} The venue can send it back with \`sealstone custody return\`.`);
}
