/** CU5: a testnet's genesis with custody, and without money. The contract's address is known in advance, since a new anvil gets it from
 *  the same deployer at the same nonce. All keys are public. */

import { ed25519PublicKeyOf } from "../../../../../crypto/ed25519_sodium.ts";
import { plannedModuleOf } from "../../../../../crypto/table_proof.ts";
import { createDevSeeds } from "../../../../../testnet/network/dev_chain.ts";
import { assert } from "../../../../../types/assert.ts";
import { toHex } from "../../../../../types/bytes.ts";
import type { Genesis } from "../../../../../types/genesis.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import { moduleAccountOf } from "../../../../../types/modules/table_layout.ts";
import { type CustodyParameters, custody } from "../../api.ts";
import { addressOf } from "../../client/contract.ts";
import { ANVIL_CHAIN_ID } from "../../commands/evm/anvil.ts";
import { loadLibrary } from "../../commands/evm/libraries.ts";
import { addressOfSigner, type EvmSigner, evmSigner } from "../../commands/evm/signer.ts";
import { parametersOf } from "../../wire/parameters.ts";
import { HOSTED_WITNESSES_MAX, independentWitnessesMinOf } from "../../wire/terms.ts";

/** Its first transaction creates the token, and its second one the contract. */
export const DEPLOYER = `0x${"5e".repeat(20)}`;
/** In whole units, unless a venue file has its own. */
const DEFAULTS = { withdrawalFee: 1n, withdrawalMax: 10_000_000n } as const;

export const testnetSigner = (name: string): EvmSigner => evmSigner(toHex(createDevSeeds(`custody key of ${name}`)()));

/** One for each validator, in their order. CU112: then the independent ones, which have no `validator`. */
export function testnetWitnesses({ validators }: Genesis) {
  const hosted = Math.min(validators.length, HOSTED_WITNESSES_MAX);
  return Array.from({ length: hosted + independentWitnessesMinOf(hosted) }, (_, index) => {
    const [seed, signer] = [createDevSeeds(`custody witness ${index}`)(), testnetSigner(`witness ${index}`)];
    const validator = index < hosted ? index : undefined;
    return { seed, signer, validator, account: toHex<AccountId>(ed25519PublicKeyOf(seed)), address: addressOfSigner(signer) };
  });
}

export function parametersIn({ plan }: Genesis): CustodyParameters | undefined {
  const planned = plan?.modules.find(({ id }) => id === custody.id);
  return planned && (custody.parameters.decode(planned.parameters, 0) as CustodyParameters);
}

/** Keeps the terms of a venue file's custody, and otherwise backs the fee asset. */
export function withCustody(genesis: Genesis): Genesis {
  const given = parametersIn(genesis);
  const backed = genesis.assets.find(({ asset }) => asset === (given?.asset ?? genesis.parameters.feeAsset));
  assert(backed !== undefined, "genesis lists the asset of custody");
  const { asset, decimals } = backed;
  const one = 10n ** BigInt(decimals);
  const parameters = parametersOf({
    asset,
    decimals,
    evmChainId: ANVIL_CHAIN_ID,
    contract: addressOf(loadLibrary("viem/utils").getContractAddress({ from: DEPLOYER, nonce: 1n }), "The contract"),
    token: addressOf(loadLibrary("viem/utils").getContractAddress({ from: DEPLOYER, nonce: 0n }), "The token"),
    withdrawalFeeMax: given?.withdrawalFeeMax,
    withdrawalFee: given?.withdrawalFee ?? DEFAULTS.withdrawalFee * one,
    withdrawalMax: given?.withdrawalMax ?? DEFAULTS.withdrawalMax * one,
    feeAccount: given?.feeAccount ?? genesis.markets?.venue ?? backed.issuer,
    witnesses: testnetWitnesses(genesis),
  });
  const modules = [...(genesis.plan?.modules ?? []).filter(({ id }) => id !== custody.id), plannedModuleOf(custody, parameters)];
  return {
    ...genesis,
    assets: genesis.assets.map((each) => (each === backed ? { ...each, issuer: moduleAccountOf(custody.id) } : each)),
    balances: genesis.balances.filter((each) => each.asset !== asset),
    plan: { name: custody.name, sequence: 0, height: 0, ...genesis.plan, modules: modules.sort((left, right) => left.id - right.id) },
  };
}
