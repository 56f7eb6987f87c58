/** Every fixture with a ledger begins at the latest revision, and with the latest version of each module. Otherwise a new rule is never
 *  tested beside the older modules. `LATEST_REVISION` and the declarations decide what that is. */

import { globSync } from "node:fs";
import t from "tap";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { state as markets } from "../../exchange/modules/markets/state/index.ts";
import { openModuleChain } from "../../ledger/modules/test_chain.ts";
import { withAllVersions } from "../../ledger/upgrades/known_modules.ts";
import { LATEST_REVISION } from "../../types/revisions.ts";
import { MODULES } from "../support/modules.ts";

t.setTimeout(120_000);

/** By file, how to get the ledger of a fixture without options. */
const FIXTURES = {
  "exchange/modules/bridges/test/fixture.ts": ({ Chain }) => new Chain("home").ledger,
  "modules/builders/test/builder_fixture.ts": ({ newFixture }) => newFixture().ledger,
  "exchange/modules/channels/test/fixture.ts": ({ Fixture }) => new Fixture().ledger.ledger,
  "exchange/modules/custody/sim/fixture.ts": ({ CustodyFixture }) => new CustodyFixture().chain.ledger,
  "modules/fees/test/fee_fixture.ts": ({ FeeFixture }) => new FeeFixture({}).ledger,
  "exchange/modules/guards/test/guards_fixture.ts": ({ GuardsFixture }) => new GuardsFixture().ledger,
  "exchange/modules/hidden/sim/fixture.ts": ({ HiddenFixture }) => new HiddenFixture().ledger,
  "exchange/modules/lending/sim/fixture.ts": ({ LendingFixture }) => new LendingFixture().ledger,
  "exchange/modules/margin/sim/fixture.ts": ({ MarginFixture }) => new MarginFixture().ledger,
  "exchange/modules/margin/test/indexed_fixture.ts": ({ indexedFixture }, t) => indexedFixture(t).fixture.ledger,
  "exchange/modules/markets/test/market_fixture.ts": ({ MarketFixture }) => new MarketFixture().ledger,
  "modules/members/test/member_chain.ts": ({ MemberChain }) => new MemberChain().ledger,
  "exchange/modules/options/test/options_fixture.ts": ({ OptionsFixture }) => new OptionsFixture().ledger,
  "exchange/modules/oracles/test/feed_chain.ts": ({ openFeedChain }) => openFeedChain().chain.ledger,
  "exchange/modules/programs/test/fixture.ts": ({ ProgramsFixture }) => new ProgramsFixture().ledger,
  "modules/rent/test/fixture.ts": ({ openFixture }) => openFixture().ledger,
  "exchange/modules/rollups/test/fixture.ts": ({ Fixture }) => new Fixture().chain.ledger,
  "exchange/modules/settlement/test/fixture.ts": ({ openFixture }) => openFixture().chain.ledger,
  "exchange/modules/shards/test/fixture.ts": ({ openFixture }) => openFixture().ledger,
  "exchange/modules/validity/test/fixture.ts": ({ openFixture }) => openFixture({ opened: 0 }).ledger,
  "test/ledger/bundle_fixture.ts": ({ bundleFixture }) => bundleFixture().ledger,
  "test/ledger/ledger_fixture.ts": ({ LedgerFixture }) => new LedgerFixture().ledger,
  "test/ledger/modules/module_fixture.ts": ({ ModuleFixture }) => new ModuleFixture().ledger,
  "test/ledger/work/work_fixture.ts": ({ WorkFixture }) => new WorkFixture().ledger,
};

/** They add to a fixture above, or have no ledger. */
const WITHOUT_OWN_CHAIN = [
  "exchange/modules/custody/test/evm_fixture.ts",
  "exchange/modules/margin/test/maker_fixture.ts",
  "exchange/modules/margin/test/margin_fixture.ts",
];

const LATEST = new Map(withAllVersions(MODULES).map(({ api }) => [api.name, api.version]));

/** What is not the latest. The tests' own modules have one version. */
function outdatedIn({ modules }) {
  const earlier = modules.active.filter(({ api }) => api.version < (LATEST.get(api.name) ?? 0));
  return [
    ...(modules.revision === LATEST_REVISION ? [] : [`revision ${modules.revision}`]),
    ...earlier.map(({ api }) => `${api.name} ${api.version}`),
  ];
}

t.test("fixtures: without options, each has the latest revision and the latest versions", async (t) => {
  for (const [file, open] of Object.entries(FIXTURES)) t.same(outdatedIn(open(await import(`../../${file}`), t)), [], file);
  t.same(outdatedIn(openModuleChain([{ state: markets }]).ledger), []);
});

t.test("fixtures: the check finds an earlier revision and an earlier version", async (t) => {
  const { MarginFixture } = await import("../../exchange/modules/margin/sim/fixture.ts");
  t.same(outdatedIn(new MarginFixture({ revision: 0, version: 1 }).ledger), ["revision 0", "margin 1"]);
});

t.test("fixtures: each one of a module or of the kernel is listed here", async (t) => {
  const files = globSync(["{,exchange/}modules/**/*fixture.ts", "test/ledger/**/*fixture.ts"], { cwd: PROJECT_ROOT });
  t.ok(files.length > 20);
  t.same(
    files.filter((file) => !(file in FIXTURES) && !WITHOUT_OWN_CHAIN.includes(file)),
    [],
  );
});
