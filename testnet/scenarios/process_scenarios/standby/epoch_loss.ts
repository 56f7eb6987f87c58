/** TN44, RS22: while the standbys are down, the active nodes execute a sealed transaction and end the epoch. Then they die for good. No
 *  running node has decrypted that block, and no signer signs in its epoch any more. */

import { join } from "node:path";
import { CommandFailure } from "../../../../command/failure.ts";
import { createEd25519Signer, ed25519PublicKeyOf } from "../../../../crypto/ed25519_sodium.ts";
import { chainIdOf } from "../../../../crypto/hashes.ts";
import { readKeyFile } from "../../../../node/config/key_store.ts";
import { toHex } from "../../../../types/bytes.ts";
import type { Genesis } from "../../../../types/genesis.ts";
import { type AccountId, Height } from "../../../../types/ids.ts";
import { memberRequestSigningBytes, signedMemberRequestCodec } from "../../../../types/members/member_request.ts";
import { DEFAULT_MEMBERS_PARAMETERS } from "../../../../types/members/members.ts";
import { membersRoute } from "../../../../types/members/routes.ts";
import { FIRST_NONCE } from "../../../load/transactions.ts";
import { createRpcClient, type RpcClient } from "../../../monitor/rpc_client.ts";
import { FEE_ASSET, PREFUNDED_AMOUNT, TESTNET_PASSPHRASE } from "../../../network/parameters.ts";
import { readMemberNodes } from "../../member_nodes.ts";
import type { Stage } from "../scenario.ts";
import { until, WAIT_MS_MAX } from "../until.ts";
import { activeUrlOf, loseSite } from "./site_loss.ts";
import { sendSealed } from "./takeover.ts";

const FEE_MAX = 10n ** 9n;
const EXPIRY_HEIGHTS = 256;

/** The validators of genesis are owned by the accounts of their keys, which pay for their requests. */
export function withMembers(genesis: Genesis): Genesis {
  const owners = genesis.validators.map(({ ed25519PublicKey }) => ed25519PublicKey as AccountId);
  const balances = [...genesis.balances, ...owners.map((account) => ({ account, asset: FEE_ASSET, amount: PREFUNDED_AMOUNT }))];
  return { ...genesis, balances, members: { ...DEFAULT_MEMBERS_PARAMETERS, epochMsMin: 1_000 } };
}

export async function loseSiteAfterEpoch(stage: Stage): Promise<void> {
  await loseSite(stage, async () => {
    await executeSealed(stage, "before the end of the epoch");
    const client = createRpcClient();
    await endEpoch(stage, client).finally(() => client.close());
  });
  await executeSealed(stage, "in the next epoch");
}

async function executeSealed(stage: Stage, when: string): Promise<void> {
  const failure = await sendSealed(stage);
  if (failure !== undefined) throw new CommandFailure("liveness", `a sealed transaction was not executed ${when}: ${failure}`);
}

/** A final block of the next epoch shows that a quorum of the signers has entered it. */
async function endEpoch(stage: Stage, client: RpcClient): Promise<void> {
  const url = await activeUrlOf(stage);
  const { status, text } = await client.post(url, "/v1/transactions", await rotationOf(stage, url), WAIT_MS_MAX);
  if (status >= 300) throw new CommandFailure("liveness", `the rotation of validator 0 was refused: ${text}`);
  await until("a block of the next epoch is final", async () => {
    const members = membersRoute.response.read(JSON.parse((await client.get(url, membersRoute.path, WAIT_MS_MAX)).text));
    return members !== undefined && members.epoch > 0 && (await stage.status()).finalHeight > members.startHeight;
  });
  await stage.act("the epoch has ended", []);
}

/** E24: validator 0 keeps its keys and names its signer's record. That changes the set, and needs no further process. */
async function rotationOf(stage: Stage, rpc: string): Promise<Uint8Array> {
  const { directory, genesis } = stage.files;
  const chainId = chainIdOf(genesis);
  const { ed25519Seed } = await readKeyFile(join(directory, "v0", "keys.json"), TESTNET_PASSPHRASE);
  const owner = { id: toHex<AccountId>(ed25519PublicKeyOf(ed25519Seed)), sign: createEd25519Signer(ed25519Seed) };
  const { keyChangeOf } = await readMemberNodes({ directory, chainId, count: 1, serving: [{ validator: 0, rpc }] });
  const operation = { type: "rotate", ...keyChangeOf(0, owner.id) } as const;
  const expiryHeight = Height.of((await stage.status()).finalHeight + EXPIRY_HEIGHTS);
  const request = { chainId, sender: owner.id, nonce: FIRST_NONCE, expiryHeight, feeMax: FEE_MAX, operation };
  return signedMemberRequestCodec.encode({ request, signature: owner.sign(memberRequestSigningBytes(request)) });
}
