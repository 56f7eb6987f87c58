/** What the owners of members need to know of real nodes in order to name them in requests (E13): keys, store and address. */

import { join } from "node:path";
import * as z from "zod";
import type { KeyChangeOf } from "../../chaos/workload/module_workload.ts";
import { ed25519PublicKeyOf, signEd25519 } from "../../crypto/ed25519_sodium.ts";
import { readJsonFile } from "../../node/config/json_file.ts";
import { readKeyFile } from "../../node/config/key_store.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../node/machine/sealing_backend.ts";
import { sealingPublicKeyOf } from "../../node/machine/sealing_setup.ts";
import { assert } from "../../types/assert.ts";
import { toHex } from "../../types/bytes.ts";
import type { ChainId, StoreId } from "../../types/ids.ts";
import { keyProofBytes } from "../../types/members/member_request.ts";
import type { MemberKeys } from "../../types/members/members.ts";
import { membersRoute } from "../../types/members/routes.ts";
import { select } from "../../types/schema/index.ts";
import { createRpcClient } from "../monitor/rpc_client.ts";
import { RpcMalformed } from "../monitor/rpc_shapes.ts";
import { TESTNET_PASSPHRASE } from "../network/parameters.ts";
import type { ServingValidator } from "../processes/cluster.ts";

export interface MemberNodes {
  /** Public keys, by node. */
  readonly keys: readonly MemberKeys[];
  /** Names the store that the node had when the run began. */
  readonly keyChangeOf: KeyChangeOf;
  /** Where the node listens for peers. */
  readonly addressOf: (node: number) => string;
}

const REQUEST_DEADLINE_MS = 30_000;
const listenSchema = z.looseObject({ listen: z.tuple([z.string()]) });
const membersSchema = select(membersRoute.response, [{ own: ["store"] }]);

/** `directory`: of the network, which has `count` nodes. `serving`: those that run; only their stores can be named. */
export async function readMemberNodes(network: {
  readonly directory: string;
  readonly chainId: ChainId;
  readonly count: number;
  readonly serving: readonly ServingValidator[];
}): Promise<MemberNodes> {
  const { directory, chainId, count } = network;
  const [{ suite: bls }, sealing, stores] = await Promise.all([loadBlsBackend(), loadSealingBackend(), askStores(network.serving)]);
  const nodes = await Promise.all(
    Array.from({ length: count }, async (_, node) => {
      const secret = await readKeyFile(join(directory, `v${node}`, "keys.json"), TESTNET_PASSPHRASE);
      const { listen } = await readJsonFile(join(directory, `v${node}`, "config.json"), "configuration", listenSchema);
      const keys: MemberKeys = {
        blsPublicKey: bls.publicKeyOf(secret.blsSecretKey),
        blsPossession: bls.provePossession(secret.blsSecretKey),
        ed25519PublicKey: toHex(ed25519PublicKeyOf(secret.ed25519Seed)),
        sealingPublicKey: sealingPublicKeyOf(sealing, secret.ed25519Seed),
      };
      return { secret, keys, address: listen[0] };
    }),
  );
  const nodeAt = (node: number): (typeof nodes)[number] => {
    const found = nodes[node];
    assert(found !== undefined, "a scenario names only its own nodes");
    return found;
  };
  return {
    keys: nodes.map(({ keys }) => keys),
    addressOf: (node) => nodeAt(node).address,
    keyChangeOf(node, owner, store = stores.get(node)) {
      assert(store !== undefined, "a node that a request names does not start late");
      const { secret, keys } = nodeAt(node);
      const message = keyProofBytes({ chainId, owner, store });
      return { keys, store, proof: { bls: bls.sign(secret.blsSecretKey, message), ed25519: signEd25519(secret.ed25519Seed, message) } };
    },
  };
}

async function askStores(serving: readonly ServingValidator[]): Promise<ReadonlyMap<number, StoreId>> {
  const client = createRpcClient();
  try {
    const asked = serving.map(async ({ validator, rpc }) => {
      const { text } = await client.get(rpc, "/v1/members", REQUEST_DEADLINE_MS);
      const store = membersSchema.read(JSON.parse(text))?.own?.store;
      if (store === undefined) throw new RpcMalformed(`v${validator} names no store of its own at /v1/members`);
      return [validator, store as StoreId] as const;
    });
    return new Map(await Promise.all(asked));
  } finally {
    client.close();
  }
}
