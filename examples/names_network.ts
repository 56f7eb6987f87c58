/** Runs the name service on four validators, cuts one of them off, and has that one prove what it missed. */

import assert from "node:assert/strict";
import { accountFromSeed, createClient } from "../client/index.ts";
import { startTestnet } from "../scripts/entries/testnet.ts";
import { application } from "./names.ts";

console.log("starting four validators");
await using net = await startTestnet({ application: new URL("./names.ts", import.meta.url) });
const { urls, chainId } = net;
const [funded] = net.accounts;
assert.ok(funded);
const account = accountFromSeed(funded.seed);

console.log("partitioning them: 0, 1 and 2 keep a quorum, 3 is alone");
await net.partition([[0, 1, 2], [3]]);
const { names } = createClient({ urls: urls.slice(0, 3), chainId, account }).use(application);
// A sealed transaction is encrypted until its position is final, so nobody can see the name and claim it first.
const claimed = await names.claim({ name: "ada", url: "https://example.org" }, { sealed: true });
if (!claimed.ok) throw new Error(`the claim failed with ${claimed.reason}: ${claimed.advice}`);
console.log(`claimed "ada" in block ${claimed.height}`);

console.log("healing the partition, and asking validator 3 for a proof");
await net.heal();
const reader = createClient({ urls: urls.slice(3), chainId }).use(application);
// The light client checks the proof against a state root that a quorum has signed. It trusts only the chain id.
const proof = await reader.names.entries.prove({ name: "ada" }, { minHeight: claimed.height });
if (!proof.ok) throw new Error(`the proof failed with ${proof.reason}: ${proof.advice}`);
assert.equal(proof.value?.owner, funded.id);
console.log(`proved at height ${proof.height}: ada -> ${proof.value.url}`);
