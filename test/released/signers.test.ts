/** RS21: the signer, the folder and the node's client of releases 0.5.0 and 0.6.0, from their sources, paired with today's. What a replica
 *  does beside such a signer is in test/simulator/signers/older_signer.test.ts. */

import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import t from "tap";
import { reportOf } from "../../engine/replica/lease/report.ts";
import { askHandover } from "../../node/signer/client.ts";
import { A, B, REPORT, vote } from "../engine/signer/fixture.ts";
import * as today from "../node/signer/support.ts";
import { checkOut, skipWithout } from "./releases.ts";

t.setTimeout(240_000);

const RELEASE = "7a88b491";
const BLOCK = new Uint8Array(300_000).fill(7);
const AGES = ["old", "new"] as const;

t.test(`RS21: nodes, signers and folders of release ${RELEASE} work with today's`, { skip: skipWithout(RELEASE) }, async (t) => {
  const sources = checkOut(t, RELEASE);
  const sides = { new: today, old: await import(pathToFileURL(join(sources, "test/node/signer/support.ts")).href) };
  const pairings = AGES.flatMap((folder) => AGES.flatMap((signer) => AGES.map((node) => ({ folder, signer, node }))));
  for (const ages of pairings) {
    await t.test(JSON.stringify(ages), async (t) => {
      // The folder has a vote that its own release has recorded.
      const maker = sides[ages.folder];
      const { folder, accessOf } = await maker.folderOf(t);
      const earlier = await maker.start(t, folder);
      const first = maker.connect(t, accessOf(earlier.address));
      await first.becomes("holder");
      t.ok((await first.client.sign({ ...vote("fastVote", 7), block: BLOCK })).ok);
      await first.client.close();
      earlier.close();

      const { address } = await sides[ages.signer].start(t, folder);
      const holder = sides[ages.node].connect(t, accessOf(address));
      await holder.becomes("holder");
      const [{ records, blocks }] = holder.seen.grants;
      const listed = ages.signer === "new" && ages.node === "new" ? { old: [], new: [A] }[ages.folder] : undefined;
      t.strictSame([records.map(({ view }) => view), blocks?.map(({ blockHash }) => blockHash)], [[7], listed]);
      t.ok((await holder.client.sign({ ...vote("vote", 8, { blockHash: B }), ...(blocks && { block: BLOCK }) })).ok);

      const standby = sides[ages.node === "old" ? "new" : "old"].connect(t, accessOf(address, 1));
      await standby.becomes("standby");
      t.match(await holder.client.sign(vote("timeout", 7)), { refusal: "conflict" });
      await standby.becomes("holder");
      t.match(standby.seen.grants[0].records, [{ view: 7 }, { view: 8, votedHash: B }], "a standby of the other release takes over");
      t.ok((await standby.client.sign(vote("timeout", 8))).ok);
    });
  }

  for (const [age, outcome] of Object.entries({ old: "done", new: "standbyBehind" })) {
    await t.test(`RS14: a handover to a standby that reports no quorum: ${age}`, async (t) => {
      const { folder, accessOf } = await today.folderOf(t);
      const { address } = await today.start(t, folder);
      const holder = today.connect(t, accessOf(address), { onReleaseAsked: () => holder.client.release() });
      await holder.becomes("holder");
      await sides[age].connect(t, accessOf(address, 1), { report: () => ({ ...REPORT, hasQuorum: false }) }).becomes("standby");
      t.equal(await askHandover(accessOf(address)), outcome);
    });
  }
});

const LEASE_RELEASE = "bdc285f00";

/** What a node of `side` reports, by that release's own code. Its two validators are linked unless `fault` says otherwise. */
function reportWith(side, fault) {
  const status = { epoch: 0, executedHeight: 10, hasDiverged: false, lease: "active" };
  const validators = ["own", "other"].map((ed25519PublicKey) => ({ ed25519PublicKey, weight: 1 }));
  const links = { validators, ownKey: "own", linked: new Set(["other"]), hasQuorum: fault !== "noPeers" };
  return side.reportOf({ status, vouchedHeight: 10, isLoadingSnapshot: false, fault, hasObstacle: fault !== undefined, ...links });
}

t.test(
  `RS13, RS14, RS21: the lease moves between release ${LEASE_RELEASE} and today's`,
  { skip: skipWithout(LEASE_RELEASE) },
  async (t) => {
    const sources = checkOut(t, LEASE_RELEASE);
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
