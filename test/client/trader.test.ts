/** What a trader seals, and to whose key. */

import t from "tap";
import { accountFromSeed, cancelOrder, createRpc, createTrader, placeOrder, type Rpc } from "../../client/index.ts";
import { chainIdOf, validatorSetContext } from "../../crypto/hashes.ts";
import { boundaryCodec } from "../../types/boundary.ts";
import { sealedEnvelopeCodec } from "../../types/envelope.ts";
import { Epoch, ZERO_HASH } from "../../types/ids.ts";
import { ANY_STORE } from "../../types/members.ts";
import { certify, createFakeNode, header, keyProof } from "./fake_node.ts";

const account = accountFromSeed(new Uint8Array(32).fill(3));
if (account === undefined) throw new Error("a seed has 32 bytes");
const node = createFakeNode({ accounts: [account.id] });
const { genesis } = node;
const options = { account, chainId: chainIdOf(genesis), rpc: createRpc({ baseUrl: "http://node", deadlineMs: 30_000, fetch: node.fetch }) };
const ORDER = { market: 1, side: "buy", price: 100, size: 10, id: 1 } as const;

t.test("X22: createTrader: seals what may take, and nothing else", async (t) => {
  const trader = createTrader(options);
  for (const [operation, lane] of [
    [placeOrder(ORDER), "sealed"],
    [placeOrder({ ...ORDER, mode: "postOnly" }), "open"],
    [cancelOrder({ market: 1, id: 1 }), "open"],
  ] as const) {
    t.match(await trader.send([operation]), { status: { lane } });
  }
});

t.test("X28: createTrader: one, two and three sealed orders have the same length, gas limit and fee", async (t) => {
  const looks = new Set<string>();
  const submit: Rpc["submit"] = (bytes) => {
    const envelope = sealedEnvelopeCodec.decode(bytes);
    if (envelope.ok) looks.add(`${bytes.length} ${envelope.value.gasLimit} ${envelope.value.fee}`);
    return options.rpc.submit(bytes);
  };
  const trader = createTrader({ ...options, rpc: { ...options.rpc, submit } });
  for (const length of [1, 2, 3])
    t.match(await trader.send(Array.from({ length }, () => placeOrder(ORDER))), { status: { lane: "sealed" } });
  t.equal(looks.size, 1);
});

t.test("E25: createTrader: seals to the key of later validators, where a quorum has handed over to them", async (t) => {
  const validators = genesis.validators.map((each) => ({ ...each, seat: { member: each.ed25519PublicKey as never, store: ANY_STORE } }));
  const nextSet = { epoch: Epoch.next(genesis.epoch), validators };
  const next = validatorSetContext(nextSet);
  const closing = header({ end: { nextSetHash: next.hash, closingHash: ZERO_HASH } });
  const later = header({ epoch: nextSet.epoch });
  const proof = keyProof(genesis, later, certify(genesis, later, { signers: [0, 1, 2], set: next }));
  const sendAfter = (signers: readonly number[]) => {
    const end = boundaryCodec.encode({ closing, nextSet, certificate: certify(genesis, closing, { signers }), tail: undefined });
    const rpc: Rpc = {
      ...options.rpc,
      sealing: async () => ({ ok: true, value: { type: "live", proof } }),
      boundaries: async () => ({ ok: true, value: [end] }),
    };
    return createTrader({ ...options, rpc, checkpoint: "genesis" }).send([placeOrder(ORDER)]);
  };
  t.match(await sendAfter([0, 1, 2]), { type: "executed" });
  t.match(await sendAfter([0, 1]), { type: "notSent", reason: "noQuorum" });
});
