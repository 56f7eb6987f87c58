/** CU140: which accounts have a key to claim with, and the contract that checks its signature. */

import { isEd25519PublicKey } from "../../../../../crypto/ed25519_noble.ts";
import { fromHex } from "../../../../../types/bytes.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import { rekey } from "../../../../../types/modules/rekey.ts";
import { bridges } from "../../../bridges/api.ts";
import { programs } from "../../../programs/api.ts";
import { isDeployed } from "../../client/claims.ts";
import { ask, type EvmProvider } from "../../client/contract.ts";
import { EvmError } from "../../client/evm_error.ts";
import { encodeWord, withoutPrefix } from "../../crypto/abi.ts";
import { DEPLOYER, deploymentDataOf, keyClaimsAddressOf } from "../../crypto/key_claims.ts";
import { isReserved } from "../../wire/books.ts";
import { type Artifact, compile, compilerInputOf } from "../evm/compile.ts";
import { type ReadLedger, rowsIn } from "./tables.ts";

/** The function gives the key that signs for an account now, or undefined if none can. */
export function signingKeysOf(ledger: ReadLedger): (account: AccountId) => AccountId | undefined {
  const changed = new Map(rowsIn(ledger, rekey, "accounts").map(({ account, key }) => [account, key]));
  const ofPrograms = new Set(rowsIn(ledger, programs, "instances").map(({ program }) => program));
  // The id of a remote account (BR9) is a hash that can look like a key, and no table lists them.
  const hasRemoteAccounts = rowsIn(ledger, bridges, "bridges").length > 0;
  return (account) => {
    if (hasRemoteAccounts && !ledger.query("hasSigned", account)) return undefined;
    const key = changed.get(account) ?? account;
    return isReserved(account) || ofPrograms.has(account) || !isEd25519PublicKey(fromHex(key)) ? undefined : key;
  };
}

let bytecode: string | undefined;

/** The creation code with its arguments, in hex without 0x. The first call compiles, which takes some seconds. */
export function keyClaimsCodeOf({ contract, token }: Readonly<Record<"contract" | "token", string>>): string {
  bytecode ??= withoutPrefix((compile(compilerInputOf("KeyClaims.sol")).KeyClaims as Artifact).bytecode);
  return bytecode + encodeWord(contract) + encodeWord(token);
}

/** Throws EvmError, since claims at an address that nobody can deploy would be lost. */
export async function requireDeployable(evm: EvmProvider, code: string): Promise<void> {
  const address = keyClaimsAddressOf(code);
  if (await isDeployed(evm, address)) return;
  if (String(await ask(evm, "eth_call", { to: DEPLOYER, data: deploymentDataOf(code) }, "latest")).toLowerCase() === address) return;
  throw new EvmError(
    "noContract",
    `Accounts without an exit address need the deterministic deployment proxy at ${DEPLOYER}. Deploy it on this EVM chain, and try again.`,
  );
}
