/** CL60 outside of orders: terms that a module's client takes over from the state, behind a node that lies. */

import t from "tap";
import { bridges, guards, lending, registerAsset, rollup, testnetAccount, venue } from "../../../client/index.ts";
import { toHex } from "../../../types/bytes.ts";
import { bridges as bridgesApi } from "../../modules/bridges/api.ts";
import { state as bridgesState } from "../../modules/bridges/state/index.ts";
import { PARAMETERS as BRIDGES } from "../../modules/bridges/test/fixture.ts";
import { state as guardsState } from "../../modules/guards/state/index.ts";
import * as lent from "../../modules/lending/sim/fixture.ts";
import { state as lendingState } from "../../modules/lending/state/index.ts";
import { performWith } from "../../modules/margin/panel/signing.ts";
import { COIN, idOf, slotsOf } from "../../modules/margin/test/margin_fixture.ts";
import { state as programsState } from "../../modules/programs/state/index.ts";
import { state as rollupsState } from "../../modules/rollups/state/index.ts";
import { encodeKeys, venueAnnouncementOf } from "../../types/venue/announcement.ts";
import { venue as venueApi } from "../../types/venue/venue.ts";
import { changing, OPEN, openLab } from "./lying_lab.ts";

const UNPROVEN = { reason: "unprovenTerms" };
const LENDING = { state: lendingState, parameters: lent.PARAMETERS };
const signersWith = (threshold) => ({
  keys: encodeKeys([idOf("venue"), testnetAccount(1).id]),
  threshold,
  guardian: idOf("guardian"),
  delayMs: 0,
});

t.test("CL60: a node chooses neither the loss limit nor the monitor that a change leaves out", async (t) => {
  const parameters = { pauseSeconds: 900, lossUnitsMin: 1_000, changeSeconds: 172_800, washUnits: 0, sealedSeconds: 0 };
  const { honest, behind } = await openLab(t, { later: [{ state: guardsState, parameters }] });
  const [monitor, stranger] = [3, 7].map((index) => testnetAccount(index).id);
  const set = (lies, limits) =>
    behind(lies)
      .client.use(guards)
      .guards.setLimits({ subaccount: 1, ...limits, ...OPEN });
  const stored = async () => (await honest.use(guards).guards.module.status({ owner: honest.account, subaccount: 1 })).value;
  await t.rejects(set({}, { monitor }), /Give both/, "a missing row cannot be proven");
  await set({}, { loss: "50 USD", monitor: null });
  const lies = { status: changing("lossUnits", { lossUnits: 4e9, monitor: stranger }), "subaccounts/1": changing("slot", { slot: 1 }) };
  await set(lies, { monitor });
  t.match(await stored(), { lossUnits: 50, monitor });
  await set(lies, { loss: "60 USD" });
  t.match(await stored(), { lossUnits: 60, monitor });
  await t.rejects(set({ ".*limits.*": changing("value", { value: null, proof: null }) }, { monitor }), /Give both/, "a denied row");
});

t.test("CL60: a false asset of a margin account scales no amount, in the SDK or on a page", async (t) => {
  const { honest, behind } = await openLab(t, { later: [LENDING] });
  const { client, paths } = behind({ health: changing("withdrawable", { asset: COIN, withdrawable: 2 ** 50 }) });
  const calls = {
    withdraw: () => client.margin.withdraw({ amount: "5", ...OPEN }),
    deposit: () => client.margin.deposit({ amount: "5", ...OPEN }),
    move: () => client.margin.move({ amount: "5", to: 2, ...OPEN }),
    setTopUp: () => client.margin.setTopUp({ limit: "5", ...OPEN }),
    setBackstop: () => client.margin.setBackstop({ cap: "0", ...OPEN }),
    borrow: () => client.use(lending).lending.borrow({ amount: "5", subaccount: 1, ...OPEN }),
  };
  for (const [name, call] of Object.entries(calls)) await t.rejects(call(), UNPROVEN, name);
  const act = { type: "move", from: "margin", to: "main", asset: COIN, grains: 5_000_000 };
  t.match(await performWith(client, { key: { type: "seed" }, subaccount: 1, act }), { isDone: false });
  t.notOk(paths.includes("POST"));
  await behind({}).client.margin.withdraw({ amount: "5", ...OPEN });
  t.equal((await honest.margin.health()).equity, "995");
});

t.test("CL60: a node chooses neither the asset nor the subaccount of a vault", async (t) => {
  const { behind } = await openLab(t);
  const { options } = behind({}).client;
  await options.openVault({ underlying: "BTC", amount: "500", ...OPEN });
  const lied = (change) => behind({ vault: changing("heldValue", change) }).client.options;
  await t.rejects(lied({ asset: COIN }).joinVault({ vault: 1, amount: "1", ...OPEN }), UNPROVEN);
  await t.rejects(lied({ asset: COIN }).leaveVault({ vault: 1, shares: "1", ...OPEN }), UNPROVEN);
  const { markets } = await behind({}).client.read((rpc) => rpc.catalog());
  const { market } = markets.find(({ series }) => series?.kind === "put");
  await t.rejects(lied({ subaccount: 1 }).sellPuts({ vault: 1, market, ...OPEN }), UNPROVEN);
  t.match(await options.joinVault({ vault: 1, amount: "100", ...OPEN }), { amount: "100 USD" });
  t.match(await options.leaveVault({ vault: 1, shares: "100", ...OPEN }), { shares: "100" });
});

t.test("CL60: an announcement is shown with the proven feed and admissions", async (t) => {
  const { honest, behind } = await openLab(t, { signers: signersWith(2), moreFeeds: ["SOL/USD"] });
  const { announcement: listing } = await honest.margin.openContract({ feed: "SOL/USD", tick: "0.01", lot: "0.01", ...OPEN });
  const renamed = { feeds: changing("decimals", { symbol: "BTC/USD", decimals: 4 }) };
  const shown = (lies, number) => behind(lies).client.use(venue).venue.announcement(number);
  t.match((await shown(renamed, listing.announcement)).terms, { feed: "SOL/USD", tick: "0.01" });

  const asset = 3;
  await honest.send([registerAsset({ asset, decimals: 8 })], OPEN);
  const market = { symbol: `${asset}/USD`, tick: "0.01", lot: "0.01" };
  const [admission, opening] = (await honest.use(venue).venue.announceMarket(market, OPEN)).announcements;
  const { venue: raw } = honest.use(venueApi);
  const falsified = venueAnnouncementOf({ type: "assetAdmit", asset, grainDigits: 1, unit: 0 });
  const payload = toHex(falsified.payload);
  const regrained = { status: changing("payload", (each) => each.announcement === admission.announcement && { payload }) };
  t.strictSame((await shown(regrained, opening.announcement)).terms, opening.terms);
  await behind(regrained).client.use(venue).venue.announceMarket(market, OPEN);
  const { announcements } = (await raw.status({})).value;
  t.strictSame(announcements.at(-1).payload, announcements.at(-2).payload, "the same market is announced again");
});

t.test("CL60: a node chooses neither the feed of collateral nor the fund that is withdrawn", async (t) => {
  const { behind } = await openLab(t, { signers: signersWith(2), later: [LENDING] });
  const terms = { market: "ETH/USD", haircut: "20%", cap: "500000", ...OPEN };
  const set = (lies) => behind(lies).client.use(lending).lending.setCollateral(terms);
  await t.rejects(set({ collateral: changing("symbol", { symbol: "BTC/USD" }) }), /false feed/);
  await t.resolves(set({}));
  const { client } = behind({
    "tables/terms": changing("symbol", { symbol: "OLD/USD" }),
    "queries/contracts": changing("contracts", { contracts: [] }),
    health: changing("cash", { cash: 1 }),
  });
  await t.rejects(client.margin.withdrawFund({ feed: "OLD/USD", ...OPEN }), /the certified state does not/);
});

t.test("BR1: no node chooses the chain that a bridge trusts, or the home of a voucher", async (t) => {
  const { honest, behind, fixture } = await openLab(t, { signers: signersWith(1), later: [{ state: bridgesState, parameters: BRIDGES }] });
  const open = (end) => honest.use(bridges).bridges.open({ name: "link", ...end }, OPEN);
  await t.rejects(open({ peer: honest }), /--peer-chain ID, or `peerChain`/);
  await t.rejects(open({ peer: honest, peerChain: idOf("peer") }), { reason: "otherChain" });
  await t.rejects(open({ peer: behind({}).client }), /this same chain/, "a client with a chain id needs no `peerChain`");
  const checkpoint = { peerChain: idOf("peer"), checkpointEpoch: 0, checkpointSetHash: idOf("set"), checkpointMs: fixture.timeMs };
  fixture.must(["venue", slotsOf(bridgesApi, "open", { bridge: "link", ...checkpoint })]);
  const { client } = behind({ ".*": (json) => "proof" in json || changing("peerChain", { peerChain: fixture.ledger.chainId })(json) });
  const route = { bridge: "link", asset: "USD", limit: "100", home: honest };
  await t.rejects(client.use(bridges).bridges.route(route, OPEN), { reason: "otherPeer" });
});

t.test("CL60: a node does not choose a rollup's default bond", async (t) => {
  const programs = { deposit: 1n, byteDeposit: 1n, cellDeposit: 1n, isOpen: true, deployers: new Uint8Array(0) };
  const { behind } = await openLab(t, {
    later: [
      { state: programsState, parameters: programs },
      { state: rollupsState, parameters: { bondMin: 1_000_000n, periodMsMin: 1_000, recordFee: 1n, gasFee: 1n } },
    ],
  });
  const create = (lies) =>
    behind(lies)
      .client.use(rollup)
      .rollup.create({ code: idOf("code") }, OPEN);
  await t.rejects(create({ status: changing("bondMin", { bondMin: "1000000000000" }) }), /nothing proves. Give the bond/);
  await t.rejects(create({}), { type: "executed" }, "the bond of the genesis is signed, and the chain lacks the code");
});
