/** The custody contract on anvil, for tests. The chain's time stands still until a test advances it. */

import { findPeerFolder } from "../../../../command/peers.ts";
import { readPlanted } from "../../../../simulator/mutants/apply.ts";
import { ask, readContract } from "../client/contract.ts";
import { EvmError } from "../client/evm_error.ts";
import { custodyWallet, untilMined } from "../client/wallet.ts";
import { ANVIL_PEER, type Anvil, startAnvil } from "../commands/evm/anvil.ts";
import { requestCall, settingsTupleOf, voidCall } from "../commands/evm/calls.ts";
import { compileCached, compilerInputOf } from "../commands/evm/compile.ts";
import { deployArtifact, deployCompiled } from "../commands/evm/deploy.ts";
import { addressOfSigner, type EvmSigner, evmSigner } from "../commands/evm/signer.ts";
import { calldataOf } from "../crypto/abi.ts";
import { type SignedWithdrawal, typedDataOf, voidTypedDataOf } from "../wire/typed_data.ts";

const missing = ["viem", "solc", "@openzeppelin/contracts", ANVIL_PEER].find((name) => findPeerFolder(name) === undefined);
export const skip = missing !== undefined && `${missing} is not installed`;

export const USD = 1_000_000n;
export const TERMS = { dailyLimit: 1_000n * USD, depositMin: 5n * USD, payDelayMs: 1_200_000, changeDelayMs: 48 * 3_600_000 };
export const EXIT_DELAY_MS = 14 * 86_400_000;
export const FUNDS = 1_000_000n * USD;

export const custodyArtifact = () =>
  compileCached(compilerInputOf("Custody.sol", (name) => readPlanted(`exchange/modules/custody/contract/${name}`))).Custody;

/** No command deploys the first contract any more. */
function deployFirst(evm, terms) {
  const args = [terms.token, terms.owner, terms.payDelayMs / 1_000, terms.changeDelayMs / 1_000, settingsTupleOf(terms), terms.watchers];
  return deployArtifact(evm, compileCached(compilerInputOf("earlier/Custody.sol")).Custody, { from: terms.from, args });
}

export async function openAnvil(t): Promise<Anvil> {
  const anvil = await startAnvil({ port: 0 });
  t.teardown(anvil.stop);
  await ask(anvil.evm, "anvil_setBlockTimestampInterval", 0);
  return anvil;
}

export const keyOf = (number: number): string => `${number}`.padStart(64, "7");

/** In ascending order of their addresses. */
export const signersOf = (numbers: readonly number[]): EvmSigner[] =>
  numbers.map((number) => evmSigner(keyOf(number))).sort((left, right) => (addressOfSigner(left) < addressOfSigner(right) ? -1 : 1));

/** `predecessor` is an earlier fixture, whose token the contract then holds. */
export async function deploy(
  { evm, wallets }: Anvil,
  { token: name = "TestUsdc", decimals = 6, witnessCount = 4, version = 2, predecessor = undefined } = {},
) {
  const [customer, owner, watcher, otherWatcher, relayer] = wallets.map(({ address }) => address.toLowerCase());
  const witnesses = signersOf([1, 2, 3, 4, 5, 6].slice(0, witnessCount));
  const artifact = compileCached(compilerInputOf("TestTokens.sol"))[name];
  const token = predecessor?.token ?? (await deployArtifact(evm, artifact, { from: customer, args: [decimals] })).contract;
  const roles = { token, owner, watchers: [watcher, otherWatcher], witnesses: witnesses.map(addressOfSigner) };
  const terms = { ...TERMS, ...roles, from: customer, predecessor: predecessor?.contract };
  const deployment = await (version === 1 ? deployFirst(evm, terms) : deployCompiled(evm, terms, custodyArtifact));
  const { contract } = deployment;
  const reader = readContract(evm, deployment);

  /** Returns "ok", the contract's error, or "reverted" for that of a library or the token. */
  async function send(from: string, data: string, to: string = contract): Promise<string> {
    try {
      await ask(evm, "eth_call", { from, to, data }, "latest");
    } catch (error) {
      if (error instanceof EvmError && (error.refusal !== undefined || error.code === "reverted")) return error.refusal ?? "reverted";
      throw error;
    }
    await untilMined(evm, String(await ask(evm, "eth_sendTransaction", { from, to, data, gas: "0x200000" })));
    return "ok";
  }
  const sign = (withdrawal: SignedWithdrawal, signers: readonly EvmSigner[], domain = deployment) =>
    Promise.all(signers.map((signer) => signer.signTypedData(typedDataOf(domain, withdrawal))));
  await send(customer, calldataOf("mint(address,uint256)", customer, FUNDS), token);
  await send(customer, calldataOf("approve(address,uint256)", contract, 2n ** 256n - 1n), token);
  return {
    version,
    evm,
    customer,
    owner,
    watcher,
    otherWatcher,
    relayer,
    witnesses,
    token,
    contract,
    deployment,
    reader,
    wallet: custodyWallet(evm, deployment),
    send,
    sign,
    deposit: (account: string, amount: bigint) => send(customer, calldataOf("deposit(bytes32,uint256)", account, amount)),
    request: async (withdrawal: SignedWithdrawal, signers: readonly EvmSigner[] = witnesses.slice(0, 3), domain = deployment) =>
      send(relayer, requestCall(withdrawal, await sign(withdrawal, signers, domain))),
    void: async (id: string, signers: readonly EvmSigner[] = witnesses.slice(0, 3), domain = deployment) =>
      send(relayer, voidCall(id, await Promise.all(signers.map((signer) => signer.signTypedData(voidTypedDataOf(domain, id)))))),
    /** To the contract, this is a plain transfer without a fee. */
    mint: (to: string, amount: bigint) => send(customer, calldataOf("mint(address,uint256)", to, amount), token),
    async cover(amount: bigint, from = owner): Promise<string> {
      await send(from, calldataOf("mint(address,uint256)", from, amount), token);
      await send(from, calldataOf("approve(address,uint256)", contract, amount), token);
      return send(from, calldataOf("cover(uint256)", amount));
    },
    setBlacklisted: (address: string, isListed: boolean) =>
      send(owner, calldataOf("setBlacklisted(address,bool)", address, isListed), token),
    async advance(ms: number): Promise<void> {
      await ask(evm, "evm_setNextBlockTimestamp", ((await reader.summary()).timeMs + ms) / 1_000);
      await ask(evm, "evm_mine");
    },
    /** Makes all blocks so far final. */
    finalize: () => ask(evm, "anvil_mine", "0x2"),
  };
}

export type EvmFixture = Awaited<ReturnType<typeof deploy>>;
