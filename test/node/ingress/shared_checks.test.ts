/** Shared signature checks in a node: what its ingress takes unchecked, and the record of a forgery. */

import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import type { UncheckedBatch } from "../../../engine/mempool/shared_checks.ts";
import { FORGERY_FILE, startSharedChecks } from "../../../node/ingress/shared_checks.ts";
import { columnOf } from "../../../types/collections/hash_column.ts";
import { type BatchId, ValidatorIndex, View } from "../../../types/ids.ts";
import type { PeerKey } from "../../../types/sender.ts";
import type { ValidatorSet } from "../../../types/votes/validator_set.ts";
import { appOf } from "../rpc/fake_core.ts";
import { bench, bytesOf, hashOf, peer } from "./ingress_bench.ts";

const AUTHOR = ValidatorIndex.of(3);
const FORGED: UncheckedBatch = {
  id: hashOf(1) as string as BatchId,
  author: { type: "validator", validator: AUTHOR, peer: "author" as PeerKey },
  hashes: columnOf([hashOf(1)]),
  signatureCount: 5,
  check: (done) => done("forged"),
  accept: () => t.fail("a forged batch is not accepted"),
  drop: () => undefined,
};

function start(dataDirectory: string, signatures: "all" | "shared" = "shared") {
  const errors: string[] = [];
  const set = { epoch: 0, validators: new Array(4).fill({ weight: 1 }) } as ValidatorSet;
  const checks = startSharedChecks({
    config: { signatures, dataDirectory },
    replica: { checkingContext: { set, self: ValidatorIndex.of(0), view: View.of(1), deltaMs: 50, indexOf: () => AUTHOR } },
    network: { broadcast: () => undefined },
    log: { info: () => undefined, error: (...parts: unknown[]) => void errors.push(String(parts.at(-1))) },
  });
  return { checks, errors };
}

t.test("SP12: a forgery ends trust across restarts until its record is removed, and log, status and metrics say so", async (t) => {
  const directory = t.testdir();
  const path = join(directory, FORGERY_FILE);
  t.equal(start(directory, "all").checks, undefined);
  const first = start(directory);
  first.checks?.take(FORGED);
  t.match(first.errors, [/^validator 3 sent a batch with a forged signature.*remove .*forgery\.json and restart/]);
  t.match(JSON.parse(readFileSync(path, "utf8")), { epoch: 0, batchId: FORGED.id, attesters: [3] });
  const app = appOf({ sharedChecks: first.checks });
  t.match(await (await app.request("/v1/status")).json(), { sharedChecks: { isTrusting: false, checked: 5, attested: 0 } });
  const metrics = await (await app.request("/metrics")).text();
  t.match(metrics, /^sealstone_shared_forgery_found 1$/m);
  t.match(metrics, /^sealstone_shared_checked_signatures_total\{reason="checker"\} 5$/m);
  t.match(start(directory), { checks: { isTrusting: false }, errors: [/^an earlier run found/] });
  rmSync(path);
  t.equal(start(directory).checks?.isTrusting, true);
});

t.test("SP12: a forgery that cannot be recorded ends trust all the same, and the log says what to do", async (t) => {
  const { checks, errors } = start(join(t.testdir(), "missing"));
  checks?.take(FORGED);
  t.equal(checks?.isTrusting, false);
  t.match(errors[1], /cannot be written .* set "signatures" to "all"/);
});

t.test("SP12: a pending transaction may be merely attested, so it is checked when it comes by gossip or by hash", async (t) => {
  const { ingress, checked, hashes } = bench({ sharesChecks: true, isPending: () => true });
  t.equal(await ingress.fromGossip(peer, bytesOf(201)), false, "a forgery is not forwarded");
  ingress.fromRequest({ type: "peer", sender: peer }, bytesOf(202));
  t.same([await ingress.fromGossip(peer, bytesOf(1)), await ingress.fromGossip(peer, bytesOf(1))], [true, true]);
  t.same([checked, hashes()], [[201, 202, 1], [[hashOf(1)]]]);
});
