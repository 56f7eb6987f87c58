/** Sealed transfers for the load generator, made with the client library. Sealing is slow, so a bounded number is sealed in
 *  advance. */

import type { Account } from "../../client/keys.ts";
import { transfer } from "../../client/operations.ts";
import { type Sealer, sealTransaction } from "../../client/seal.ts";
import { createEd25519Signer } from "../../crypto/ed25519_sodium.ts";
import { createSealingBackend } from "../../crypto/sealing/backend.ts";
import { loadSealingGroup } from "../../node/machine/sealing_backend.ts";
import { assert } from "../../types/assert.ts";
import type { ChainParameters } from "../../types/genesis.ts";
import type { ChainId, Height } from "../../types/ids.ts";
import type { UpgradePlan } from "../../types/modules/upgrade_plan.ts";
import { encodeContent, envelopeBytesOf, messageBytesOf, SEALED_SIZE_CLASS_MAX } from "../../types/sealing/envelope.ts";
import type { SealingKey } from "../../types/sealing/sealing.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import type { ApplicationLoad } from "../modules/application_load.ts";
import { FEE_ASSET, SENDER_UNFINISHED_MAX } from "../network/parameters.ts";
import { offerOf } from "./offers.ts";
import { createListSource, type FundedAccount, type TransactionSource } from "./transactions.ts";

export interface SealedSource extends TransactionSource {
  /** Seals ahead for up to `sliceMs`; false when enough is ready. */
  sealAhead(sliceMs: number): boolean;
  readonly readyCount: number;
}

export interface SealedSourceOptions {
  readonly chainId: ChainId;
  readonly parameters: ChainParameters;
  /** Of genesis. */
  readonly plan?: UpgradePlan | undefined;
  readonly key: SealingKey;
  readonly suite: Sealer;
  /** Accounts that no other traffic uses. */
  readonly senders: readonly FundedAccount[];
  readonly lanes: number;
  readonly operationsPerTransaction: number;
  /** Its operations are sealed in place of transfers. */
  readonly application?: ApplicationLoad | undefined;
  /** The number of transactions to keep ready. */
  readonly aheadMax: number;
  readonly expiryHeight: () => Height;
  readonly nowMs: () => number;
}

interface Lane {
  /** Senders of this lane, each in turn, with their next nonce. */
  readonly senders: { readonly account: Account; nonce: number }[];
  readonly ready: Uint8Array[];
  turn: number;
}

/** SP18: seals to the same bytes as a client, but in variable time, at a third of the cost. That leaks the content through timing, which
 *  is acceptable only because generated load is no secret. */
export async function loadGeneratorSealer(): Promise<Sealer> {
  const group = await loadSealingGroup();
  return createSealingBackend({ ...group, multiply: group.multiplyPublic, multiplyBase: group.multiplyBasePublic });
}

export function createSealedSource(options: SealedSourceOptions): SealedSource {
  const { senders, application, aheadMax, nowMs } = options;
  const { operationsPerTransaction } = application ?? options;
  const gasLimit = application?.slotsMax ?? operationsPerTransaction;
  assert(senders.length >= options.lanes, "each lane has a sender");
  const lanes = Array.from({ length: options.lanes }, (): Lane => ({ senders: [], ready: [], turn: 0 }));
  for (const [index, { account: id, seed, firstNonce }] of senders.entries()) {
    // Signs natively, because in the client's JavaScript a signature costs more than sealing.
    lanes[index % lanes.length]?.senders.push({ account: { id, sign: createEd25519Signer(seed) }, nonce: firstNonce });
  }
  // The gas limit counts slots, but the fee must cover the gas of a module's costliest operation.
  const fee = offerOf(options, { slots: application?.gasMax ?? gasLimit });
  let payee = 0;

  function operations(sender: string): Operation[] {
    return Array.from({ length: gasLimit }, () => {
      payee = (payee + 1) % senders.length;
      if (senders[payee]?.account === sender) payee = (payee + 1) % senders.length;
      return transfer({ to: (senders[payee] as FundedAccount).account, asset: FEE_ASSET, amount: 1n });
    });
  }

  function seal(lane: Lane): Uint8Array {
    const sender = lane.senders[lane.turn++ % lane.senders.length];
    assert(sender !== undefined, "a lane's turn names a sender");
    const { account } = sender;
    const sealed = sealTransaction({
      account,
      chainId: options.chainId,
      key: options.key,
      nonce: sender.nonce++,
      expiryHeight: options.expiryHeight(),
      gasLimit,
      fee,
      operations: application?.draw(account.id) ?? operations(account.id),
      suite: options.suite,
    });
    assert(sealed.ok, "the load generator's transactions can be sealed");
    return sealed.transaction.bytes;
  }

  const readyCount = (): number => lanes.reduce((total, { ready }) => total + ready.length, 0);
  const source = createListSource({
    transactionBytes: sealedBytesFor(gasLimit),
    operationsPerTransaction,
    unfinishedMax: senders.length * SENDER_UNFINISHED_MAX,
    next(index) {
      const lane = lanes[index];
      assert(lane !== undefined, "a batch is for a lane");
      return lane.ready.shift() ?? seal(lane);
    },
  });
  return {
    ...source,
    sealAhead(sliceMs) {
      const untilMs = nowMs() + sliceMs;
      for (let count = readyCount(); count < aheadMax; count++) {
        if (nowMs() >= untilMs) return true;
        const emptiest = lanes.reduce((least, lane) => (lane.ready.length < least.ready.length ? lane : least));
        emptiest.ready.push(seal(emptiest));
      }
      return false;
    },
    get readyCount() {
      return readyCount();
    },
  };
}

/** The length of an envelope with this many transfers. */
function sealedBytesFor(operationCount: number): number {
  const operation = transfer({ to: "0".repeat(64) as FundedAccount["account"], asset: FEE_ASSET, amount: 1n });
  const { length } = encodeContent({ operations: Array.from({ length: operationCount }, () => operation) });
  for (let sizeClass = 0; sizeClass <= SEALED_SIZE_CLASS_MAX; sizeClass++) {
    if (messageBytesOf(sizeClass) >= length) return envelopeBytesOf(sizeClass);
  }
  throw new Error("the content fits no size class");
}
