/** RS21: signers and nodes' clients of other releases, from their sources, beside today's. Those of the previous release work with it,
 *  those of 0.5.0 are refused, and the folder of 0.5.0 still opens. */

import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import t from "tap";
import { reportOf } from "../../engine/replica/lease/report.ts";
import { askHandover } from "../../node/signer/client.ts";
import { PREVIOUS_RELEASE } from "../../scripts/previous_release.ts";
import { A, B, vote } from "../engine/signer/fixture.ts";
import * as today from "../node/signer/support.ts";
import { checkOut, skipWithout } from "./releases.ts";

t.setTimeout(240_000);

const RELEASE = "7a88b491";
const BLOCK = new Uint8Array(300_000).fill(7);
const AGES = ["old", "new"] as const;

const skip = skipWithout(RELEASE);
const old = skip ? undefined : await import(pathToFileURL(join(checkOut(t, RELEASE), "test/node/signer/support.ts")).href);

t.test("the folder of a signer of 0.5.0 opens, and keeps what it has signed", { skip }, async (t) => {
  const { folder, accessOf } = await old.folderOf(t);
  const earlier = await old.start(t, folder);
  const first = old.connect(t, accessOf(earlier.address));
  await first.becomes("holder");
  t.ok((await first.client.sign(vote("fastVote", 7))).ok);
  await first.client.close();
  earlier.close();

  const { address } = await today.start(t, folder);
  const holder = today.connect(t, accessOf(address));
  await holder.becomes("holder");
  t.match(holder.seen.grants, [{ records: [{ view: 7 }], blocks: { length: 0 } }]);
  t.ok((await holder.client.sign({ ...vote("vote", 8, { blockHash: B }), block: BLOCK })).ok);
  t.match(await holder.client.sign(vote("timeout", 7)), { refusal: "conflict" });
});

t.test("RS21: a node refuses a signer of 0.5.0, and says what to do", { skip }, async (t) => {
  const { folder, accessOf } = await old.folderOf(t);
  const { address } = await old.start(t, folder);
  const { client, seen } = today.connect(t, accessOf(address));
  await today.until(() => /too old for this node; upgrade the signer/.test(client.state.reason));
  t.same(seen.grants, []);
});

t.test("RS21: a signer refuses a node of 0.5.0, and says what to do", { skip }, async (t) => {
  const { folder, accessOf } = await today.folderOf(t);
  const warnings = [];
  const { address } = await today.start(t, folder, { log: (level, message) => level === "warn" && warnings.push(message) });
  const { seen } = old.connect(t, accessOf(address));
  await today.until(() => warnings.some((message) => /too old for this signer; upgrade the node/.test(message)));
  t.same(seen.grants, []);
});

/** What a node of `side` reports, by that release's own code. Its two validators are linked unless `fault` says otherwise. */
function reportWith(side, fault) {
  const status = { epoch: 0, executedHeight: 10, hasDiverged: false, lease: "active" };
  const validators = ["own", "other"].map((ed25519PublicKey) => ({ ed25519PublicKey, weight: 1 }));
  const links = { validators, ownKey: "own", linked: new Set(["other"]), hasQuorum: fault !== "noPeers" };
  return side.reportOf({ status, vouchedHeight: 10, isLoadingSnapshot: false, fault, hasObstacle: fault !== undefined, ...links });
}

t.test(
  `RS13, RS14, RS21: the lease moves between release ${PREVIOUS_RELEASE} and today's`,
  { skip: skipWithout(PREVIOUS_RELEASE) },
  async (t) => {
    const sources = checkOut(t, PREVIOUS_RELEASE);
    const load = (path: string) => import(pathToFileURL(join(sources, path)).href);
    const old = { ...(await load("test/node/signer/support.ts")), ...(await load("engine/replica/lease/report.ts")) };
    const sides = { new: { ...today, reportOf }, old };
    const pairings = AGES.flatMap((signer) => AGES.flatMap((first) => AGES.map((second) => ({ signer, first, second }))));
    for (const ages of pairings) {
      await t.test(JSON.stringify(ages), async (t) => {
        const { folder, accessOf } = await sides[ages.signer].folderOf(t);
        const { address } = await sides[ages.signer].start(t, folder);
        const faults = [];
        function connect(age, index: number) {
          const report = () => reportWith(sides[age], faults[index]);
          const node = sides[age].connect(t, accessOf(address, index), { report, onReleaseAsked: () => node.client.release() });
          return node;
        }
        const first = connect(ages.first, 0);
        await first.becomes("holder");
        t.ok((await first.client.sign({ ...vote("vote", 7), block: BLOCK })).ok);
        const second = connect(ages.second, 1);
        await second.becomes("standby");

        faults[0] = "noPeers";
        await second.becomes("holder");
        t.match(second.seen.grants, [{ records: [{ view: 7, votedHash: A }], blocks: [{ blockHash: A }] }], "a fault moves it");
        faults[0] = undefined;
        // The signer refuses until the next report has arrived.
        while (["noStandby", "standbyBehind"].includes(await askHandover(accessOf(address, 1)))) await pause(100);
        await first.becomes("holder");
        t.ok((await first.client.sign(vote("timeout", 8))).ok, "a handover moves it back");

        await first.client.close();
        await today.until(() => second.seen.grants.length === 2);
        t.match(second.seen.grants[1], { lease: 4, records: [{ view: 7 }, { view: 8 }] }, "a closed connection moves it");
      });
    }
  },
);
