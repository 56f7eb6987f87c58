/** What operators are told around the plan that brings a chain up to date. */

import t from "tap";
import { planLatest } from "../../cli/upgrade_latest.ts";
import * as upgrade from "../../cli/upgrade_raises.ts";
import { declarationHashOf } from "../../crypto/table_proof.ts";
import { unaskedOf } from "../../exchange/cli/venue_plan/operations.ts";
import { margin } from "../../exchange/modules/margin/api.ts";
import { compareTiers } from "../../exchange/modules/margin/commands/tier_changes.ts";
import { announcementOf } from "../../exchange/types/venue/announcement.ts";
import { withAllVersions } from "../../ledger/upgrades/known_modules.ts";
import { MODULES } from "../../modules/index.ts";
import { warnOfOlderRevision } from "../../node/machine/upgrade_watch.ts";
import { LATEST_REVISION } from "../../types/revisions.ts";

const known = withAllVersions(MODULES).map(({ api }) => api);
const apisOf = (versions) => known.filter(({ name, version }) => versions[name] === version);
const listOf = (versions, plan = null) => ({
  height: 10,
  modules: apisOf(versions).map((api) => ({ id: api.id, name: api.name, version: api.version, declarationHash: declarationHashOf(api) })),
  configured: [],
  plan,
});

t.test("UP16: no plan is drafted that could undo a pending plan after that has run", async (t) => {
  const listWith = (name) => listOf({ revision: 1, oracles: 1 }, { name: "new reporters", height: 100, modules: [{ name }] });
  const list = listWith("oracles");
  // Without parameters the command fails before it asks a node, whether or not it finds the conflict.
  const offline = { ...list, modules: list.modules.map((each) => ({ ...each, parameters: {} })) };
  await t.rejects(planLatest([], { list: offline, modules: MODULES }, {}), /"new reporters" also names oracles.*height 100/);
  const raises = upgrade.raisesOf(list, MODULES);
  t.ok(upgrade.findPendingConflict(raises, list, 101));
  t.equal(upgrade.findPendingConflict(raises, list, 100), undefined, "too late to be accepted once the other has run");
  t.equal(upgrade.findPendingConflict(raises, listWith("guards"), 101), undefined);
});

t.test("UP16: a revision without the versions is not taken for up to date", async (t) => {
  const linesOf = (revision, version) => {
    const lines = [];
    const modules = { known, active: apisOf({ revision, margin: version }).map((api) => ({ api })), configured: [] };
    const application = { height: 5, query: () => undefined };
    warnOfOlderRevision({ application, ledger: { modules }, revision: () => revision }, { warn: (_, line) => lines.push(line) });
    return lines;
  };
  t.match(linesOf(LATEST_REVISION, 1), [/earlier versions of margin\. .*plan --latest$/]);
  t.match(linesOf(1, 1), [/has revision 1 .*plan --latest$/, /earlier versions of margin\./]);
  t.strictSame(linesOf(LATEST_REVISION, margin.version), []);
  const all = upgrade.raisesOf(listOf({ revision: 1, oracles: 1 }), MODULES);
  t.match(upgrade.leftBehindOf([{ name: "revision" }], all), [/leaves oracles behind/]);
  t.strictSame(upgrade.leftBehindOf(all, all), []);
  t.strictSame(upgrade.leftBehindOf([{ name: "guards" }], all), []);
});

t.test("UP16: a version that changes rules says where to read them", async (t) => {
  const raises = upgrade.raisesOf(listOf({ revision: LATEST_REVISION, markets: 1, validity: 1, hidden: 1 }), MODULES);
  t.strictSame(
    raises.map(({ changes }) => /^changes rules: see "(.*?)"/.exec(changes[0])?.[1]),
    ["Markets, version 2", "Private transfers, version 1", "From 0.3.0"],
  );
});

t.test("UP15, X240: a fee tier that was announced before the raise is still the file's", async (t) => {
  const terms = { market: 2 ** 31 + 1, initialPpm: 0, capUnits: 500, makerPpm: 0, rebatePpm: 0 };
  const announced = [299, 300].map((takerPpm) => ({
    ...announcementOf(margin, "setTerms", { ...terms, takerPpm }),
    announcement: takerPpm,
  }));
  const chain = {
    list: listOf({ revision: 2, margin: 2 }),
    catalog: { feeAsset: 1, traded: [{ asset: 1, unit: 1, decimals: 0, grainDigits: 0, grain: { numerator: 1n, denominator: 1n } }] },
    client: { use: () => ({ margin: { feeTiers: async () => ({ ok: true, value: { tiers: [] } }) } }) },
    announced,
  };
  const differences = await compareTiers(chain, [{ fromUnits: 500, takerPpm: 300, makerPpm: 0 }]);
  t.strictSame(unaskedOf(differences, { announcements: announced }), [299]);
});

t.test("UP16, X340: margin goes from version 1 to 3 in two plans, and the first says so", async (t) => {
  const [first, second] = [1, 2].map((version) => upgrade.raisesOf(listOf({ revision: LATEST_REVISION, margin: version }), MODULES));
  t.match(upgrade.cautionsOf(first, { plan: null }).at(-1), /margin will still be behind/);
  t.match(second, [{ name: "margin", from: 2, to: 3, changes: [/^new operations: amendTrigger, cancelTriggers/] }]);
});
