/** Payments that have no record in the module, and that operators sign by hand: returns of plain transfers (CU64), and the move from the
 *  first contract (CU67). */

import { transact } from "../../client/claims.ts";
import { ask, bytes32Of, type ContractStage, type EvmProvider, quantityOf, readContract, wordsOf } from "../../client/contract.ts";
import { EvmError, REFUSALS } from "../../client/evm_error.ts";
import type { EvmReceipt } from "../../client/wallet.ts";
import { keccakOf } from "../../crypto/abi.ts";
import { hasPhases } from "../../versions.ts";
import { returnIdOf } from "../../wire/log.ts";
import type { EvmAddress } from "../../wire/terms.ts";
import { type Deployment, type SignedWithdrawal, typedDataOf } from "../../wire/typed_data.ts";
import { payCall, requestCall } from "./calls.ts";
import { loadLibrary } from "./libraries.ts";

const TRANSFER_TOPIC = `0x${keccakOf("Transfer(address,address,uint256)")}`;

/** The return of what this transaction has sent to the contract, by default to its sender. It is the same whenever it is computed, so
 *  operators can sign on different days. Throws EvmError. */
export async function returnPaymentOf(
  evm: EvmProvider,
  deployment: Deployment,
  { transaction, to }: { readonly transaction: string; readonly to?: EvmAddress | undefined },
): Promise<SignedWithdrawal> {
  const hash = bytes32Of(transaction, "A transaction's hash");
  const reader = readContract(evm, deployment);
  const { token, firstCount, predecessor } = await reader.summary();
  if (firstCount === undefined)
    throw new EvmError("badInput", "The first contract cannot return a transfer. Repay it from the venue's money.");
  const { logs = [] } = await finalizedReceiptOf(evm, hash);
  if (logs.some(({ address = "" }) => [deployment.contract, predecessor].some((each) => each === address.toLowerCase())))
    throw new EvmError("badInput", "This transaction has called the contract, so it is no plain transfer. Run `sealstone custody find`.");
  // A predecessor passes its surplus on, unless it is the first contract.
  const earlier = predecessor && (await readContract(evm, { ...deployment, contract: predecessor }).summary());
  const receivers = [deployment.contract, earlier && hasPhases(earlier.version) ? predecessor : undefined];
  // A successor does not know which ids its predecessor has paid.
  const before = predecessor && (await readContract(evm, { ...deployment, contract: predecessor }).withdrawalStage(returnIdOf(hash)));
  if (before?.stage === "paid") throw new EvmError("badInput", `The contract ${predecessor} has returned this transfer already.`);
  const transfers = logs.flatMap(({ address, topics = [], data }) => {
    if (address?.toLowerCase() !== token || topics[0] !== TRANSFER_TOPIC || !receivers.includes(wordsOf(topics[2]).address(0))) return [];
    const from = wordsOf(topics[1]).address(0);
    return from === predecessor ? [] : [{ from, amount: wordsOf(data).big(0) }];
  });
  const [sender, other] = new Set(transfers.map(({ from }) => from));
  if (sender === undefined) throw new EvmError("badInput", "This transaction has sent none of the token to the contract.");
  if (other !== undefined && to === undefined) throw new EvmError("badInput", "This transaction has several senders. Name one with --to.");
  const { logHash } = await reader.entries({ after: firstCount, max: 0, at: "latest" });
  if (logHash === undefined) throw new EvmError("behind", "The EVM node's log became shorter while it was read. Try again.");
  return {
    id: returnIdOf(hash),
    to: to ?? sender,
    amount: transfers.reduce((sum, { amount }) => sum + amount, 0n),
    count: firstCount,
    logHash,
  };
}

/** Requests the payment, or has it paid once it is due. Returns its stage after that. Throws EvmError. */
export async function advancePayment(
  wallet: EvmProvider,
  deployment: Deployment,
  { payment, from, signatures }: { readonly payment: SignedWithdrawal; readonly from: string; readonly signatures: readonly string[] },
): Promise<ContractStage> {
  const reader = readContract(wallet, deployment);
  const { stage } = await reader.withdrawalStage(payment.id);
  if (stage === "unrequested") {
    const { witnesses } = await reader.roles();
    const bySigner = new Map<string, string>();
    for (const [at, signature] of signatures.entries()) {
      const signer = await signerOf(deployment, payment, signature);
      if (!witnesses.includes(signer))
        throw new EvmError("badInput", `Signature ${at + 1} is of no witness, or for another recipient or amount.`);
      bySigner.set(signer, signature);
    }
    if (bySigner.size === 0) throw new EvmError("badInput", `${REFUSALS.NoQuorum} Give their signatures with --signatures.`);
    const sorted = witnesses.flatMap((witness) => bySigner.get(witness) ?? []);
    await transact(wallet, deployment, { from, data: requestCall(payment, sorted) });
  }
  for await (const { id, to } of reader.pending())
    if (id === payment.id && to !== payment.to)
      throw new EvmError("badInput", `The pending request pays ${to}. If that is wrong, pause now.`);
  if (stage === "due") await transact(wallet, deployment, { from, data: payCall(payment.id) });
  return reader.withdrawalStage(payment.id);
}

/** Empty for a text that is no signature. */
const signerOf = (deployment: Deployment, payment: SignedWithdrawal, signature: string): Promise<string> =>
  loadLibrary("viem/utils")
    .recoverTypedDataAddress({ ...typedDataOf(deployment, payment), signature })
    .then(
      (address) => address.toLowerCase(),
      () => "",
    );

async function finalizedReceiptOf(evm: EvmProvider, hash: string): Promise<EvmReceipt> {
  const receipt = Object(await ask(evm, "eth_getTransactionReceipt", `0x${hash}`));
  if (typeof receipt.blockNumber !== "string") throw new EvmError("badInput", "The EVM node knows no mined transaction with this hash.");
  const { number = 0 } = Object(await ask(evm, "eth_getBlockByNumber", "finalized", false));
  if (quantityOf(number) < quantityOf(receipt.blockNumber))
    throw new EvmError("behind", "The transaction is not finalized yet. Try again later.");
  return receipt;
}
