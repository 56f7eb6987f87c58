/** FF14: what the SDK must still prove on a network with fast finality, idle and under load. */

import type { Test } from "tap";
import * as sdk from "../../client/index.ts";
import { certificateCodec } from "../../types/votes/vote.ts";
import { until } from "../support/local_nodes.ts";
import { FEE_ASSET } from "./released_network.ts";

const kindOf = (shown) => shown && certificateCodec.decode(shown.certificate).value.ballot.kind;

/** Pays until a payment's block is final by an FC, and returns that payment. */
async function payFast({ node, chainId, buyer, venue }): Promise<{ readonly hash: string; readonly height: number }> {
  const payer = sdk.createTrader({ checkpoint: "genesis", deadlineMs: 120_000, rpc: node.rpc, chainId, account: buyer });
  const paid = { hash: "", height: 0 };
  await until("a block is final by an FC", async () => {
    const { status } = await payer.send([sdk.transfer({ to: venue.id, asset: FEE_ASSET, amount: 1n })]);
    const [hash] = (await node.rpc.blockTransactions(status.height)).value;
    Object.assign(paid, { hash, height: status.height });
    return kindOf((await node.rpc.certificate(paid.height)).value) === "fastVote";
  });
  return paid;
}

/** The first result that does not say "not yet". */
async function settled(ask) {
  const last = { result: undefined };
  await until("it is certified", async () => {
    last.result = await ask();
    return last.result.reason !== "notCertified" && last.result.failure?.code !== "busy";
  });
  return last.result;
}

async function proveAll(t: Test, { node, chainId, buyer, epoch }, { hash, height }): Promise<void> {
  const rpc = sdk.createRpc({ baseUrl: node.rpcUrl, deadlineMs: 60_000 });
  const light = sdk.createLightClient({ rpc, chainId, checkpoint: "genesis", ageMsMax: 600_000 });
  t.hasStrict(await settled(() => light.head()), { ok: true, header: { epoch } }, "the head");
  t.hasStrict(await settled(() => light.place(hash)), { ok: true, value: { height } }, "the block");
  t.hasStrict(await settled(() => light.receipt(hash)), { ok: true, value: { height, codes: { code: 0 } } }, "the receipt");
  const balance = await light.balance({ account: buyer.id, asset: FEE_ASSET });
  t.ok(balance.ok && balance.header.executedHeight >= height, "the balance", balance);
  const { proof } = (await rpc.sealing()).value;
  t.hasStrict(sdk.verifyKeyProof(proof, (await light.trustOf(proof)).trust), { ok: true }, "the sealing key");
  const events = sdk.followEvents({ baseUrl: node.rpcUrl, from: height, types: ["finality"] });
  const { value: event } = await events.next();
  await events.return();
  t.equal(kindOf(event), "fastVote");
  t.hasStrict(await light.verify(event), { ok: true, value: height }, "the event");
}

/** Asks until the node has shown the gateway an FC. */
async function proveThrough(t: Test, { node, chainId, buyer }): Promise<void> {
  let hasSeenFast = false;
  async function watched(url: string, init: RequestInit): Promise<Response> {
    const response = await fetch(url, init);
    const { certificate } = await response.clone().json();
    hasSeenFast ||= typeof certificate === "string" && kindOf({ certificate: Uint8Array.fromHex(certificate) }) === "fastVote";
    return response;
  }
  const patient = { checkpoint: "genesis", ageMsMax: 600_000, deadlineMs: 60_000 } as const;
  const gateway = sdk.createGateway({ ...patient, nodes: [node.rpcUrl], chainId, fetch: watched });
  const rpc = sdk.createRpc({ ...patient, baseUrl: node.rpcUrl, fetch: (url, init) => gateway.fetch(new Request(url, init)) });
  const failures = [];
  await until("the gateway has seen an FC", async () => {
    const answer = await rpc.account({ account: buyer.id, asset: FEE_ASSET }, { nonces: 0 });
    if (!answer.ok) failures.push(answer.failure);
    return hasSeenFast;
  });
  t.same(failures, [], "the SDK reads through the gateway");
}

export async function verifyFastChain(t: Test, network): Promise<void> {
  await t.test("idle", async (t) => proveAll(t, network, await payFast(network)));
  await t.test("under load", async (t) => {
    const paid = await payFast(network);
    let isLoaded = true;
    const load = (async () => {
      while (isLoaded) await payFast(network);
    })();
    try {
      await proveAll(t, network, paid);
      await proveThrough(t, network);
    } finally {
      isLoaded = false;
      await load;
    }
  });
}
