/** `sealstone query beaten`: fetches a validator's proof that its block of a view was beaten (FF6), and checks the signatures. */

import { createChainKnowledge } from "../client/chain_knowledge.ts";
import { createNodeLightClient } from "../client/light_client.ts";
import { CommandFailure } from "../command/failure.ts";
import { answered, type NodeChoice, nameOf, rpcOf } from "../command/sdk/node_option.ts";
import { createNobleBackend } from "../crypto/bls_noble.ts";
import { verifyEd25519 } from "../crypto/ed25519_sodium.ts";
import { isNoFcProofValid } from "../crypto/evidence.ts";
import { toHex } from "../types/bytes.ts";
import { Epoch, View } from "../types/ids.ts";
import { noFcProofCodec, signersAgainst } from "../types/votes/no_fc_proof.ts";

/** Throws CommandFailure "safety" if the proof does not hold. */
export async function provenNoFc(name: string | undefined, options: NodeChoice) {
  const [, epochText, viewText] = /^(\d{1,15}):(\d{1,15})$/.exec(name ?? "") ?? [];
  if (viewText === undefined) throw new CommandFailure("usage", "query beaten needs EPOCH:VIEW, such as 0:1200");
  const [epoch, view] = [Epoch.of(Number(epochText)), View.of(Number(viewText))];
  const rpc = rpcOf(options);
  const { proof } = answered(await rpc.beatenProof({ epoch, view }), options);
  const { chainId } = answered(await rpc.genesis(), options);
  const known = await createNodeLightClient({ rpc, chainId, checkpoint: "genesis" }, createChainKnowledge()).validatorsAt(epoch);
  if (!known.ok && known.reason === "unanswered") answered(known, options);
  const node = nameOf(options.node);
  if (!known.ok) throw new CommandFailure("safety", `${node} cannot prove the validators of epoch ${epoch} (${known.reason})`);
  const { validators } = known.trust;
  const context = { domain: { chainId, epoch, validatorSetHash: validators.hash }, validators, bls: createNobleBackend(), verifyEd25519 };
  const decoded = noFcProofCodec.decode(proof);
  if (!decoded.ok || decoded.value.ballot.view !== view || !isNoFcProofValid(decoded.value, context))
    throw new CommandFailure("safety", `${node} shows a proof that beats no block of view ${view}`);
  return { chainId, epoch, view, blockHash: decoded.value.ballot.blockHash, against: signersAgainst(decoded.value), proof: toHex(proof) };
}
