/** Steps that are too coarse for their price, high fees, and the list of later changes. */

import { readFileSync } from "node:fs";
import t from "tap";
import { venueChangesPage } from "../../scripts/docs/reference/venue_changes.ts";
import { ALL_LISTED } from "../../venue_file/review.ts";
import { venueOf } from "./support.ts";

const ASSETS = "assets: { USD: {}, DOGE: {} }\n";
const feed = (terms) => `${ASSETS}feeds: { prices: { DOGE/USD: { ${terms} } } }\n`;
const contract = (terms, own = "") => `${feed(terms)}perpetuals: { contracts: { DOGE/USD: { ${own} } } }`;
const spot = (terms) => `${ASSETS}spot: { markets: { DOGE/USD: { ${terms} } } }`;

async function warningsOf(text, more = {}) {
  const warnings = [];
  await venueOf(text, { ...more, warn: (warning) => warnings.push(warning) });
  return warnings.join("\n");
}

t.test("VF20: a coarse default that endangers no margin gets a warning, whose value passes without one", async (t) => {
  const low = ["9.99", "8", "2"];
  for (const [fileOf, prices] of [
    [contract, low],
    [feed, [...low, "0.12"]],
    [spot, [...low, "0.12"]],
  ]) {
    for (const price of prices) {
      const [, advice] = /consider "(.*?)"/.exec(await warningsOf(fileOf(`mockPrice: ${price}`)));
      t.equal(await warningsOf(fileOf(`mockPrice: ${price}, ${advice}`)), "", advice);
    }
    t.equal(await warningsOf(fileOf("mockPrice: 10")), "");
  }
  t.match(await warningsOf(`${contract("mockPrice: 0.12, decimals: 5")}\nspot: { markets: { DOGE/USD: {} } }`), /spot.markets.*a step of/);
});

t.test("VF20: a default that endangers a margin or exceeds the price is refused, and the message's value passes", async (t) => {
  for (const [fileOf, price] of [
    [contract, "1.99"],
    [contract, "0.12"],
    [contract, "0.000012"],
    [spot, "0.000012"],
  ]) {
    const { message } = await venueOf(fileOf(`mockPrice: ${price}`)).catch((error) => error);
    const [, advice] = /line 2, .*write "(.*)"/.exec(message);
    t.equal(await warningsOf(fileOf(`mockPrice: ${price}, ${advice}`)), "", advice);
  }
  await t.rejects(venueOf(contract("mockPrice: 2", "initialMargin: 5%")), /default step/);
  await t.rejects(venueOf(contract("mockPrice: 0.12, decimals: 2")), /8.3% .* write "tick: 0.00001", and "decimals: 5" for its feed/);
  await t.rejects(venueOf(contract(""), { listings: { isListed: () => false, priceOf: () => "0.12" } }), /"decimals: 5"/);
});

t.test("VF20: what the file names itself, what is listed already, and a default without a price get a warning", async (t) => {
  t.match(
    await warningsOf(contract("mockPrice: 60000", "tick: 50000")),
    /tick: a step of 50000 is 83% of the price, 60000; consider "tick: 1"/,
  );
  t.match(await warningsOf(feed("mockPrice: 0.12, decimals: 2")), /consider "decimals: 5"/);
  t.match(await warningsOf(spot("mockPrice: 0.12"), { listings: ALL_LISTED }), /consider "tick: 0.00001, lot: 0.1"/);
  t.match(await warningsOf(feed("")), /not checked against a price/);
  t.match(await warningsOf(`${ASSETS}spot: { fees: [{ taker: 45%, maker: 0% }] }`), /spot.fees: a spot fee of 45% is above 1%/);
  t.equal(await warningsOf(`${ASSETS}spot: { fees: [{ taker: 1%, maker: 0% }] }`), "");
});

t.test("VF21: the reference is not generated while a field has no entry", async (t) => {
  const schema = JSON.parse(readFileSync(new URL("../../venue_file/venue.schema.json", import.meta.url), "utf8"));
  t.match(venueChangesPage(JSON.stringify(schema)), "| `spot.account` | `venue announce fee-account`. |");
  schema.properties.spot.properties.colour = { type: "string" };
  t.throws(() => venueChangesPage(JSON.stringify(schema)), /see spot\.colour$/);
});

t.test("X464: founding with portfolio margin and options or lending warns, and nothing else does", async (t) => {
  for (const name of ["options", "lending"]) {
    const modules = `modules: { ${name}: {} }`;
    t.equal(await warningsOf(modules), "");
    t.match(
      await warningsOf(`${modules}\nperpetuals: { margin: portfolio }`),
      /perpetuals\.margin: portfolio margin is experimental.*a quarter of the fund.*one minute can take 43\.75%/,
    );
    t.equal(await warningsOf(`${modules}\nperpetuals: { margin: Segregated }`), "");
    t.equal(await warningsOf(modules, { listings: ALL_LISTED, revision: 4 }), "", "the chain runs already");
  }
  t.equal(await warningsOf("perpetuals: {}"), "");
  await t.rejects(venueOf("perpetuals: { lastDay: 2027-06-30 }"), /needs "margin: segregated"/);
  await t.rejects(venueOf("perpetuals: { margin: segregated, lastDay: 2027-02-30 }"), /must be a day such as/);
  await t.rejects(venueOf("perpetuals: { margin: isolated }"), /must be segregated or portfolio/);
});

t.test("VF4, UP17: a new chain gets segregated margin, and one of an earlier revision what its release gave it", async (t) => {
  async function kindOf(text, more) {
    const { api, planned } = (await venueOf(text, more)).modules.find((module) => module.api.name === "margin");
    return api.parameters.decode(planned.parameters, 0).margin;
  }
  for (const text of ["perpetuals: {}", "modules: { lending: {} }"])
    t.strictSame([await kindOf(text), await kindOf(text, { revision: 4 })], ["segregated", "portfolio"]);
  t.equal(await kindOf("perpetuals: { margin: portfolio }"), "portfolio");
});
