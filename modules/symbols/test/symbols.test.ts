/** Symbols on the real ledger: their rules against a model, upgrade plans, snapshots, proofs and the route that lists them. */

import t from "tap";
import { closeAsset, registerAsset } from "../../../client/operations.ts";
import { plannedModuleOf, verifyTableProof } from "../../../crypto/table_proof.ts";
import { assetsOfGenesis } from "../../../exchange/client/genesis_catalog.ts";
import { createRpc } from "../../../exchange/client/market_rpc.ts";
import { createLedger } from "../../../ledger/ledger.ts";
import { ALICE, BOB, FEE_ASSET, ISSUER, testGenesis } from "../../../test/ledger/ledger_fixture.ts";
import { call, genesisPlanOf, ModuleFixture } from "../../../test/ledger/modules/module_fixture.ts";
import { appOf } from "../../../test/node/rpc/fake_core.ts";
import { fc } from "../../../test/support/seeded.ts";
import { symbols } from "../api.ts";
import { state } from "../state/index.ts";

const ASSETS = [FEE_ASSET, 1, 2, 3].map((asset) => ({ asset, decimals: asset, issuer: ISSUER }));
const planned = (assets: string, registrar = ALICE) => plannedModuleOf(symbols, { registrar, assets });
const fixtureOf = (list?: string): ModuleFixture =>
  new ModuleFixture({
    revision: 0,
    states: [state],
    genesis: { assets: ASSETS, plan: list === undefined ? undefined : genesisPlanOf(planned(list)) },
  });
const name = (fixture: ModuleFixture, asset: number, symbol: string, sender = ALICE): string =>
  fixture.resultOf(call(symbols, "nameAsset", { asset, symbol }), sender);
const namesIn = ({ modules }: ModuleFixture["ledger"]) =>
  modules.active[0]?.tables.assets?.list({ limit: 100 }).entries.map(({ key, value }) => [key.asset, value.symbol, value.decimals]);

t.test("SY1, SY2, SY3: any sequence of namings has the results and the table of a model, also after a snapshot", async (t) => {
  const alike = [["USD", "U5D"], ["SOL", "S0L", "50L"], ["1INCH", "IINCH"], ["ZB", "2B", "Z8"], ["A"], ["ABCDEFGHIJKL"]];
  const invalid = ["", "usd", "12", "<B>", "U D", "ETH/USD", "\u0410BC", "A\n", "É", "A\0"];
  const naming = fc.tuple(
    fc.constantFrom(1, 2, 3, 99),
    fc.constantFrom(...alike.flat(), ...invalid),
    fc.constantFrom(ALICE, ALICE, ALICE, BOB),
  );
  const seen = new Set<string>();
  const property = fc.property(fc.array(naming, { minLength: 10, maxLength: 30 }), (namings) => {
    const fixture = fixtureOf("");
    const [owners, names] = [new Map<unknown, number>(), new Map<number, string>()];
    for (const [asset, symbol, sender] of namings) {
      const group = alike.find((each) => each.includes(symbol));
      const fails = {
        notRegistrar: sender !== ALICE,
        badSymbol: !group,
        symbolTaken: (owners.get(group) ?? asset) !== asset,
        assetNotFound: asset === 99,
      };
      const expected = Object.entries(fails).find(([, applies]) => applies)?.[0] ?? "ok";
      if (name(fixture, asset, symbol, sender) !== expected) return false;
      seen.add(expected);
      if (expected !== "ok") continue;
      owners.set(group, asset);
      names.set(asset, symbol);
    }
    const twin = createLedger({ genesis: fixture.genesis, chainId: fixture.chainId, modules: [state] });
    const table = JSON.stringify([...names].sort().map(([asset, symbol]) => [asset, symbol, asset]));
    return twin.restore(fixture.ledger.snapshot()) && [fixture.ledger, twin].every((ledger) => JSON.stringify(namesIn(ledger)) === table);
  });
  await t.resolves(fc.assert(property, { numRuns: 15, endOnFailure: true }));
  t.equal(seen.size, 5, "every result occurred");
});

t.test("SY3: a plan brings symbols to a running chain, a later one changes the registrar, and a bad list drops the plan", async (t) => {
  const fixture = fixtureOf();
  for (const list of ["1=usd", "1=USD,2=U5D", "99=USD", "USD"]) {
    fixture.upgrade(planned(list));
    t.same([fixture.ledger.modules.upgrades.last?.isApplied, fixture.ledger.modules.active], [false, []], list);
  }
  fixture.upgrade(planned("1=USD, 2=ETH"));
  fixture.upgrade(planned("", BOB));
  t.same([name(fixture, 3, "BTC"), name(fixture, 3, "ETH", BOB), name(fixture, 3, "BTC", BOB)], ["notRegistrar", "symbolTaken", "ok"]);
  t.same(
    namesIn(fixture.ledger)?.map(([, symbol]) => symbol),
    ["USD", "ETH", "BTC"],
  );
  t.throws(() => fixtureOf("1=USD,2=USD"), /asset 2 cannot be named: Another asset has or had this symbol/);
});

t.test("SY4: the issuer can close an asset without a symbol, and cannot close one with a symbol", async (t) => {
  const fixture = fixtureOf("");
  t.same(
    fixture.send(
      [50, 51].map((asset) => registerAsset({ asset, decimals: 4 })),
      BOB,
    ),
    ["ok", "ok"],
  );
  t.equal(name(fixture, 51, "NEW"), "ok");
  t.same(
    fixture.send(
      [50, 51].map((asset) => closeAsset({ asset })),
      BOB,
    ),
    ["ok", "assetHeld"],
  );
});

t.test("MK17: a symbol, its decimals and the absence of one are proven against the state root", async (t) => {
  const { ledger } = fixtureOf("2=ETH");
  const proven = (asset: number) => {
    const { proof = new Uint8Array() } = ledger.query("frozenState").modules.prove("symbols", "assets", { asset }) ?? {};
    return verifyTableProof({ root: ledger.root, api: symbols, table: symbols.tables.assets, key: { asset }, proof });
  };
  t.same(proven(2), { ok: true, value: { symbol: "ETH", decimals: 2 } });
  t.same(proven(3), { ok: true, value: undefined });
});

t.test("GET /v1/assets: the catalog has every asset over several pages, with symbols where the chain has them", async (t) => {
  const many = Array.from({ length: 1_020 }, (_, index) => ({ asset: 2_000 - index, decimals: 1, issuer: ISSUER }));
  const catalogOf = async (fixture: ModuleFixture) => {
    const { ledger, genesis } = fixture;
    const app = appOf({ genesis, declared: ledger.modules, assets: (page) => ledger.query("assets", page) });
    const answer = await createRpc({
      baseUrl: "http://node",
      deadlineMs: 5_000,
      fetch: async (url, init) => app.request(url, init),
    }).catalog();
    return answer.ok ? answer.value : undefined;
  };
  const fixture = new ModuleFixture({
    states: [state],
    genesis: { assets: [...ASSETS, ...many], plan: genesisPlanOf(planned("2=ETH,2000=LAST")) },
  });
  const catalog = await catalogOf(fixture);
  t.match(catalog, {
    feeAsset: FEE_ASSET,
    assets: { length: 1_024, 1: { asset: 2, symbol: "ETH", decimals: 2, issuer: ISSUER }, 1023: { symbol: "LAST" } },
  });
  t.equal(
    JSON.stringify(assetsOfGenesis(fixture.genesis).assets.toSorted((left, right) => left.asset - right.asset)),
    JSON.stringify(catalog?.assets),
  );
  t.same(
    (await catalogOf(fixtureOf()))?.assets.map(({ symbol }) => symbol),
    ["asset 1", "asset 2", "asset 3", "asset 7"],
  );
});

t.test("rpc.catalog: a missing route, a symbol with markup and an endless list are failures", async (t) => {
  const app = appOf({ genesis: testGenesis() });
  const catalogWith = (assets: () => Response) =>
    createRpc({
      baseUrl: "http://node",
      deadlineMs: 5_000,
      fetch: async (url, init) => (url.includes("/assets") ? assets() : app.request(url, init)),
    }).catalog();
  const error = { code: "notFound", message: "nothing answers GET /v1/assets" };
  t.match(await catalogWith(() => Response.json({ error }, { status: 404 })), { ok: false });
  t.match(await catalogWith(() => new Response(null, { status: 404 })), { ok: false }, "a proxy's 404 says nothing about the node");
  const page = { height: 1, feeAsset: 1, assets: [{ asset: 1, symbol: "<b>", decimals: 0, issuer: ISSUER }], next: null };
  t.match(await catalogWith(() => Response.json(page)), { ok: false, failure: { type: "malformed" } });
  t.match(await catalogWith(() => Response.json({ ...page, assets: [], next: 5 })), { failure: { message: /does not end/ } });
});
