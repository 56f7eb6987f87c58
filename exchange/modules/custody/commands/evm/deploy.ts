/** Deploys the custody contract. */

import { addressOf, ask, type ContractSettings, decimalsOf, type EvmProvider, quantityOf } from "../../client/contract.ts";
import { EvmError } from "../../client/evm_error.ts";
import { untilMined } from "../../client/wallet.ts";
import { ZERO_ADDRESS } from "../../wire/log.ts";
import type { Deployment } from "../../wire/typed_data.ts";
import { settingsTupleOf } from "./calls.ts";
import { type Artifact, compile, compilerInputOf } from "./compile.ts";
import { loadLibrary } from "./libraries.ts";

/** Amounts are in the token's smallest units. */
export interface NewCustodyContract extends ContractSettings {
  /** The address that pays for the deployment. It keeps no right. */
  readonly from: string;
  readonly token: string;
  readonly owner: string;
  readonly watchers: readonly string[];
  /** From a request to its payment, in whole seconds. Default: 20 minutes. */
  readonly payDelayMs?: number | undefined;
  /** From the owner's proposal to its effect, in whole seconds. Default: 48 hours. */
  readonly changeDelayMs?: number | undefined;
  /** From the proposal of a move or a wind-down to its effect. Default: 14 days, or `changeDelayMs` if that is longer. */
  readonly exitDelayMs?: number | undefined;
  /** The contract whose funds and log this one will take over. It stays closed until then. */
  readonly predecessor?: string | undefined;
  /** Gets the transaction's hash before it is mined. */
  readonly onSent?: ((transaction: string) => void) | undefined;
}

export const PAY_DELAY_MS = 20 * 60_000;
export const CHANGE_DELAY_MS = 48 * 3_600_000;
const EXIT_DELAY_MS = 14 * 86_400_000;

/** Compiles the contract's source and deploys it through a wallet, such as that of `withEvmSigner`. Throws EvmError. */
export const deployCustody = (wallet: EvmProvider, terms: NewCustodyContract): Promise<Deployment> =>
  deployCompiled(wallet, terms, custodyArtifact);

/** Throws EvmError unless this transaction has created the contract from this release's source. The deployed code alone would not
 *  show it, since another constructor could leave the same code and an allowance for a thief. */
export async function requireOwnCode(
  evm: EvmProvider,
  { contract, transaction }: Readonly<Record<"contract" | "transaction", string>>,
): Promise<void> {
  if (!/^0x[\da-f]{64}$/i.test(transaction)) throw new EvmError("badInput", "The hash of a transaction is 0x and 64 hex digits.");
  const { contractAddress, status } = Object(await ask(evm, "eth_getTransactionReceipt", transaction));
  if (Number(status) !== 1 || String(contractAddress).toLowerCase() !== contract.toLowerCase())
    throw new EvmError("badInput", `The EVM node does not show that this transaction has created ${contract}.`);
  const { input } = Object(await ask(evm, "eth_getTransactionByHash", transaction));
  if (!String(input).toLowerCase().startsWith(custodyArtifact().bytecode))
    throw new EvmError("badInput", `${contract} was not created from the source of this release. Deposit nothing there.`);
}

const custodyArtifact = (): Artifact => compile(compilerInputOf("Custody.sol")).Custody as Artifact;

export async function deployCompiled(wallet: EvmProvider, terms: NewCustodyContract, artifactOf: () => Artifact): Promise<Deployment> {
  const { payDelayMs = PAY_DELAY_MS, changeDelayMs = CHANGE_DELAY_MS, exitDelayMs = Math.max(EXIT_DELAY_MS, changeDelayMs) } = terms;
  const delays = [payDelayMs / 1_000, changeDelayMs / 1_000, exitDelayMs / 1_000];
  if (!delays.every((seconds) => Number.isInteger(seconds) && seconds > 0 && seconds < 2 ** 32))
    throw new EvmError("badInput", "The delays must be whole seconds above 0.");
  if (exitDelayMs < changeDelayMs) throw new EvmError("badInput", "The exit delay must be at least the change delay.");
  const token = addressOf(terms.token, "The token");
  const watchers = terms.watchers.map((each) => addressOf(each, "A watcher"));
  const predecessor = terms.predecessor === undefined ? ZERO_ADDRESS : addressOf(terms.predecessor, "The predecessor");
  const args = [token, addressOf(terms.owner, "The owner"), delays, settingsTupleOf(terms), watchers, predecessor];
  // Fails for an address that is no token, before the compiler runs.
  await decimalsOf(wallet, token);
  return deployArtifact(wallet, artifactOf(), { ...terms, args });
}

export async function deployArtifact(
  wallet: EvmProvider,
  artifact: Artifact,
  { from, onSent, args }: Pick<NewCustodyContract, "from" | "onSent"> & { readonly args: readonly unknown[] },
): Promise<Deployment> {
  const chainId = quantityOf(await ask(wallet, "eth_chainId"));
  const data = loadLibrary("viem/utils").encodeDeployData({ ...artifact, args });
  const transaction = String(await ask(wallet, "eth_sendTransaction", { from, data, chainId: `0x${chainId.toString(16)}` }));
  onSent?.(transaction);
  const { contractAddress } = await untilMined(wallet, transaction);
  return { evmChainId: Number(chainId), contract: addressOf(String(contractAddress), "The new contract") };
}
