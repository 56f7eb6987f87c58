/** A member of a consortium as its configuration describes it: its own account, and its node. */

import { usageFailure } from "../../command/failure.ts";
import { accountOfKeys, readAccount } from "../../command/sdk/account.ts";
import type { MemberAccess } from "../../command/sdk/consortium.ts";
import { warn } from "../../command/sdk/outcome.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { isConsortium } from "../../crypto/planned_consortium.ts";
import { type NodeConfig, readConfig } from "../../node/config/config.ts";
import { readGenesis } from "../../node/config/genesis_file.ts";
import { readKeyFile } from "../../node/config/key_store.ts";
import { readPassphrase } from "../../node/config/passphrase.ts";
import { rpcUrlOf } from "../upgrade_sign.ts";

export interface MemberChoice {
  readonly config: string;
  readonly passphraseFile?: string | undefined;
  /** The seed or key file of the account that owns the member, if that is not the validator's own key. */
  readonly owner?: string | undefined;
}

/** Throws CommandFailure "usage". */
export async function readMember({ config: file, passphraseFile, owner }: MemberChoice): Promise<MemberAccess> {
  const config = await readConfig(file, warn);
  const genesis = await readGenesis(config.genesis, warn);
  if (!isConsortium(genesis)) throw usageFailure(`${file} is for a chain that is no consortium`);
  const ownAccount = async () =>
    accountOfKeys(await readKeyFile(config.keyFile, await readPassphrase(config.passphraseEnv, passphraseFile), warn));
  return { node: nodeOf(config), chainId: chainIdOf(genesis), account: await (owner === undefined ? ownAccount() : readAccount(owner)) };
}

/** The other founders' first addresses, by member. Only the configuration has them (OG9). */
export async function founderAddressesIn({ genesis, peers }: NodeConfig): Promise<ReadonlyMap<string, string>> {
  const { validators } = await readGenesis(genesis, warn);
  const entries = validators.flatMap(({ ed25519PublicKey }, index) => {
    const address = peers.find(({ validator }) => validator === index)?.addresses[0];
    return address === undefined ? [] : [[ed25519PublicKey, address] as const];
  });
  return new Map(entries);
}

export function nodeOf(config: NodeConfig): string {
  const url = rpcUrlOf(config);
  if (url === undefined) throw usageFailure('the configuration lets the node choose its RPC port; set "rpc.port" to reach it');
  return url;
}
