/** The EVM side of a testnet: the test token and the contract on a new anvil, and the deposits that replace the balances of genesis. */

import type { CustodyAccess } from "../../../../../testnet/control/banner.ts";
import { assert } from "../../../../../types/assert.ts";
import type { CustodyParameters } from "../../api.ts";
import { ask } from "../../client/contract.ts";
import { untilMined } from "../../client/wallet.ts";
import type { Anvil } from "../../commands/evm/anvil.ts";
import { encodeCall } from "../../commands/evm/calls.ts";
import { type Artifact, compileCached, compilerInputOf } from "../../commands/evm/compile.ts";
import { deployArtifact, deployCompiled } from "../../commands/evm/deploy.ts";
import { calldataOf } from "../../crypto/abi.ts";
import { checksummed } from "../../crypto/address.ts";
import { addressOf, decodeWitnesses } from "../../wire/terms.ts";
import { DEPLOYER, testnetSigner } from "./genesis.ts";

export interface EvmSide extends CustodyAccess {
  /** Lets this address send transactions without a key, and gives it ether and so many tokens. */
  unlock(address: string, tokens: bigint): Promise<void>;
  blacklist(address: string): Promise<unknown>;
  deposit(deposits: readonly { readonly account: string; readonly amount: bigint }[]): Promise<void>;
}

const DELAYS = { payDelayMs: 6_000, changeDelayMs: 30_000 } as const;
/** In whole units. */
export const DEPOSIT_MIN = 5n;
const WALLET_FUNDS = 1_000_000n;
const WALLETS_SHOWN = 3;
const ETHER = `0x${(10n ** 24n).toString(16)}`;
/** So many fit a block. */
const DEPOSITS_AT_ONCE = 150;

export async function deployEvmSide({ evm, url, wallets: all }: Anvil, parameters: CustodyParameters): Promise<EvmSide> {
  const { decimals, withdrawalMax } = parameters;
  const one = 10n ** BigInt(decimals);
  const [wallets, owner] = [all.slice(0, WALLETS_SHOWN), all[WALLETS_SHOWN]];
  assert(owner !== undefined, "anvil lists ten accounts");
  const [relayer, watcher] = [testnetSigner("relayer").address, testnetSigner("watcher").address];
  for (const address of [DEPLOYER, relayer, watcher]) await ask(evm, "anvil_setBalance", address, ETHER);
  await ask(evm, "anvil_impersonateAccount", DEPLOYER);
  await ask(evm, "anvil_setLoggingEnabled", false);
  const tokenCode = compileCached(compilerInputOf("TestTokens.sol")).TestUsdc as Artifact;
  const { contract: token } = await deployArtifact(evm, tokenCode, { from: DEPLOYER, args: [decimals] });
  const witnesses = (decodeWitnesses(parameters.witnesses) ?? []).map(({ address }) => address);
  const roles = { from: DEPLOYER, token, owner: owner.address, witnesses, watchers: [watcher] };
  const terms = { ...roles, ...DELAYS, dailyLimit: withdrawalMax, depositMin: DEPOSIT_MIN * one };
  const { contract, evmChainId } = await deployCompiled(
    evm,
    terms,
    () => compileCached(compilerInputOf("Custody.sol")).Custody as Artifact,
  );
  assert(contract === addressOf(parameters.contract), "the contract is where genesis says");
  const callToken = async (data: string) =>
    untilMined(evm, String(await ask(evm, "eth_sendTransaction", { from: DEPLOYER, to: token, data, gas: "0x1c00000" })));
  const mint = (address: string, amount: bigint) => callToken(calldataOf("mint(address,uint256)", address, amount));
  for (const { address } of wallets) await mint(address, WALLET_FUNDS * one);
  return {
    evmUrl: url,
    evmChainId,
    contract: checksummed(contract),
    token: checksummed(token),
    decimals,
    funds: `${WALLET_FUNDS}`,
    wallets,
    owner,
    async unlock(address, tokens) {
      await ask(evm, "anvil_setBalance", address, ETHER);
      await ask(evm, "anvil_impersonateAccount", address);
      await mint(address, tokens);
    },
    blacklist: (address) => callToken(calldataOf("setBlacklisted(address,bool)", address, true)),
    async deposit(deposits) {
      for (let at = 0; at < deposits.length; at += DEPOSITS_AT_ONCE) {
        const some = deposits.slice(at, at + DEPOSITS_AT_ONCE).map(({ account, amount }) => [`0x${account}`, amount]);
        await callToken(encodeCall("mintAndDeposit(address,(bytes32,uint256)[])", contract, some));
      }
    },
  };
}
