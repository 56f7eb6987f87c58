/** The plan file of `sealstone upgrade`: what it accepts, and how it names mistakes. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { readPlanFile } from "../../cli/upgrade_files.ts";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import { markets } from "../../exchange/modules/markets/api.ts";
import { commands } from "../../exchange/modules/markets/commands/index.ts";
import { members } from "../../modules/members/api.ts";
import { marketParametersCodec } from "../../types/genesis.ts";
import { defineModule } from "../../types/modules/declaration.ts";
import { t as field } from "../../types/schema/index.ts";

const lending = defineModule({ id: 7, name: "lending", version: 1, parameters: { cap: field.u128, ratePpm: field.u32 } });
const oracles = defineModule({ id: 5, name: "oracles", version: 3 });
const MODULES = [{ api: markets, planParameters: commands.planParameters }, { api: members }, { api: oracles }, { api: lending }];
const chainId = "ab".repeat(32);
const LENDING = { name: "lending", version: 1, parameters: { cap: "5", ratePpm: 9 } };
const PLAN = { chainId, name: "loans", sequence: 2, height: 900, modules: [LENDING, { name: "oracles", version: 3 }] };
const FEES = [{ fromUnits: 0, takerPpm: 500, makerPpm: -100 }];
const MARKETS = { venue: chainId, subaccountFee: "10", orderUnitsMin: 1, bandPpm: 100_000, feeLevels: FEES };

const path = join(t.testdir(), "plan.json");
function read(content: object | string) {
  writeFileSync(path, typeof content === "string" ? content : JSON.stringify(content));
  return readPlanFile(path, MODULES);
}
const withModule = (module: object) => ({ ...PLAN, modules: [module] });

t.test("UP1: names become ids in ascending order, with the hash of the declaration and encoded parameters", async (t) => {
  const modules = [plannedModuleOf(oracles), plannedModuleOf(lending, { cap: 5n, ratePpm: 9 })];
  t.strictSame(await read(PLAN), { path, chainId, plan: { name: "loans", sequence: 2, height: 900, modules }, signature: undefined });
  const typed = `\uFEFF// why\r\n${JSON.stringify({ ...PLAN, chainId: `0x${chainId.toUpperCase()}` }).replace('"5"', `${2n ** 100n + 1n}`)}`;
  const file = await read(typed);
  t.equal(file.chainId, chainId);
  t.strictSame(
    file.plan.modules[1],
    plannedModuleOf(lending, { cap: 2n ** 100n + 1n, ratePpm: 9 }),
    "an amount without quotes stays exact",
  );
});

t.test("UP9: the parameters of markets are written as in a genesis", async (t) => {
  const { plan } = await read(withModule({ name: "markets", version: 1, parameters: MARKETS }));
  t.same(marketParametersCodec.decode(plan.modules[0].parameters).value, { ...MARKETS, subaccountFee: 10n });
});

t.test("each mistake is named by its position in the file", async (t) => {
  const { height, ...withoutHeight } = PLAN;
  const cases = [
    [{ ...withoutHeight, heigth: height }, /height: must be a whole number.*unknown key "heigth" \(did you mean "height"\?\)/s],
    [{ ...PLAN, height: "900" }, /height: must be a whole number from 1 to \d+, without quotes/],
    [{ ...PLAN, sequence: 0 }, /sequence: .*nextSequence/],
    [{ ...PLAN, chainId: undefined }, /chainId: .*upgrade show/],
    [{ ...PLAN, name: "prêts" }, /name: must be 1 to 64 printable ASCII/],
    [{ ...PLAN, modules: [LENDING, LENDING] }, /modules: names a module twice/],
    [{ ...PLAN, modules: ["lending"] }, /modules\[0\]: must be an object with name, version, parameters/],
    [
      withModule({ ...LENDING, name: "lendign" }),
      /modules\[0\]\.name: .*did you mean "lending".*has markets, members, oracles, lending, and --app/,
    ],
    [withModule({ ...LENDING, version: 2 }), /modules\[0\]\.version: this release has version 1 of "lending"/],
    [withModule({ name: "members", version: 1 }), /parameters\.epochMsMin: must be a whole number/],
    [withModule({ ...LENDING, parameters: { cap: 1.5, ratePPm: 9 } }), /ratePPm: unknown parameter.*cap: must be.*ratePpm: must be/s],
    [withModule({ ...LENDING, parameters: null }), /parameters: must be an object with cap, ratePpm/],
    [withModule({ name: "markets", version: 1, parameters: { ...MARKETS, orderUnitsMin: 0 } }), /parameters: set "orderUnitsMin"/],
    [withModule({ name: "markets", version: 1, parameters: { ...MARKETS, venue: "me" } }), /modules\[0\]\.parameters\.venue: must be/],
    [JSON.stringify(PLAN).replace("{", '{"height":1,'), /"height" stands twice/],
    ["{ height: 1 }", /is not JSON: line 1, column 3/],
    ["[]", /must be an object with chainId/],
  ] as const;
  for (const [content, message] of cases) await t.rejects(read(content), { code: "usage", message }, String(message));
});
