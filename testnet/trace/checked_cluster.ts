/** Derives the cluster description that the simulator's checkers need from a real genesis. */

import type { CheckedCluster } from "../../chaos/checks/checker.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import { verifyEd25519 } from "../../crypto/ed25519_sodium.ts";
import { chainIdOf, genesisBlockHash, validatorSetContext } from "../../crypto/hashes.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../node/machine/sealing_backend.ts";
import { fromHex } from "../../types/bytes.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { MemberKeys } from "../../types/members/members.ts";

/** `nodes`: the keys of all nodes, where some become validators only after genesis. */
export async function checkedClusterOf(
  genesis: Genesis,
  { byzantine, expect }: Scenario,
  nodes: readonly MemberKeys[] = genesis.validators,
): Promise<CheckedCluster> {
  const [{ suite: bls }, sealingSuite] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
  const { epoch, validators } = genesis;
  const chainId = chainIdOf(genesis);
  const byzantineValidators = new Set(byzantine.map(({ validator }) => validator));
  return {
    weights: nodes.map((_, index) => validators[index]?.weight ?? 1),
    domain: { chainId, epoch, validatorSetHash: validatorSetContext({ epoch, validators }).hash },
    chainId,
    blsPublicKeys: nodes.map(({ blsPublicKey }) => blsPublicKey),
    ed25519PublicKeys: nodes.map(({ ed25519PublicKey }) => fromHex(ed25519PublicKey)),
    bls,
    verifyEd25519,
    sealingSuite,
    genesisHash: genesisBlockHash(chainId),
    honest: new Set(nodes.map((_, index) => index).filter((index) => !byzantineValidators.has(index))),
    expect,
  };
}
