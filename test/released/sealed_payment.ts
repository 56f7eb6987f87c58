/** An encrypted payment on a recorded chain, without the defaults of `createClient`. */

import { type FollowResult, submitAndFollow } from "../../client/follow.ts";
import { validatorsOf } from "../../client/genesis.ts";
import type { Fetch } from "../../client/http.ts";
import { verifyKeyProof } from "../../client/key_proof.ts";
import { accountFromSeed } from "../../client/keys.ts";
import { transfer } from "../../client/operations.ts";
import { createRpc } from "../../client/rpc.ts";
import { feeFor, sealTransaction } from "../../client/seal.ts";
import { type AccountId, type ChainId, Height } from "../../types/ids.ts";

/** Pays `to` without anybody knowing whom and how much before the payment's place is final. */
export async function paySealed(given: {
  readonly baseUrl: string;
  readonly chainId: ChainId;
  readonly seed: Uint8Array;
  readonly to: AccountId;
  readonly amount: bigint;
  readonly fetch?: Fetch;
}): Promise<FollowResult | string> {
  const { chainId, to, amount } = given;
  const rpc = createRpc({ baseUrl: given.baseUrl, deadlineMs: 5_000, fetch: given.fetch });
  const account = accountFromSeed(given.seed);
  if (account === undefined) return "the seed has 32 bytes";

  const chain = await rpc.genesis();
  if (!chain.ok || chain.value.chainId !== chainId) return "this node runs another chain";
  const { parameters } = chain.value.genesis;
  const sealing = await rpc.sealing();
  if (!sealing.ok) return `no sealing key: ${sealing.failure.type}`;
  if (sealing.value.type === "generating") return `the validators make their key: ${sealing.value.detail}`;
  const proven = verifyKeyProof(sealing.value.proof, { chainId, validators: validatorsOf(chain.value.genesis) });
  if (!proven.ok) return `this is not the validators' key: ${proven.reason}`;

  const [status, own] = await Promise.all([rpc.status(), rpc.account({ account: account.id, asset: parameters.feeAsset })]);
  if (!status.ok || !own.ok) return "the node does not answer";
  const { base, used } = own.value.nonces ?? { base: 0, used: [] };
  const gasLimit = 4;
  const sealed = sealTransaction({
    account,
    chainId,
    key: proven.key,
    nonce: (used.at(-1) ?? base - 1) + 1,
    expiryHeight: Height.plus(status.value.finalHeight, 500),
    gasLimit,
    fee: feeFor(parameters, { gasLimit }),
    operations: [transfer({ to, asset: parameters.feeAsset, amount })],
  });
  if (!sealed.ok) return `cannot be sealed: ${sealed.reason}`;
  return submitAndFollow(rpc, sealed.transaction, { deadlineMs: 30_000, pauseMsMin: 50, pauseMsMax: 1_000 });
}
