/** X33, X34: prices, Greeks and implied volatility against published values and a recorded option chain, and their exact bits. */

import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import t from "tap";
import { blackGreeks, blackPrice, impliedVolatility } from "../../../../client/index.ts";
import { readVectors, vectorPath } from "../../../../test/support/vectors.ts";
import { expiryNameOf, parseExpiry } from "../../../types/markets/series_symbols.ts";
import { fitSurface } from "../wire/fit.ts";
import { SURFACE_POINTS } from "../wire/series.ts";
import { volatilityPpmAt, yearsUntil } from "../wire/surface.ts";

const published = readVectors("black-scholes.json");
const DERIBIT = vectorPath("markets/options-deribit.csv");
const noChain = !existsSync(DERIBIT) && "the recorded option chain is not beside this checkout";

const worstOf = (rows, errorOf) => Math.max(...rows.map((row) => Math.abs(errorOf(row))));

function recordedChain() {
  const [names, ...lines] = readFileSync(DERIBIT, "utf8")
    .trim()
    .split(/\r?\n/)
    .map((line) => line.split(","));
  const rows = lines.map((cells) => Object.fromEntries(names.map((name, at) => [name, at < 2 ? cells[at] : Number(cells[at])])));
  return rows.map((row) => ({ ...row, kind: row.type, volatility: row.markIv / 100, years: yearsUntil(row.expiryMs, row.timeMs) }));
}

/** Made with + − × ÷ alone, so that the inputs are the same on every runtime. */
const GRID = ["call", "put"].flatMap((kind) =>
  [0.2, 0.7, 0.99, 1, 1.03, 1.6, 5].flatMap((ratio) =>
    [0.01, 0.35, 0.8, 3, 10].flatMap((volatility) =>
      [1 / 31_536_000, 1 / 365, 0.25, 2].map((years) => ({ kind, forward: 61_234.5, strike: 61_234.5 * ratio, volatility, years })),
    ),
  ),
);

t.test("X34: prices and implied volatilities agree with Haug's values", { skip: published.missing }, async (t) => {
  for (const { type: kind, strike, spot, dividendYield, rate, time: years, volatility, value, tolerance } of published.vectors.rows) {
    const option = { kind, strike, years, forward: spot * Math.exp((rate - dividendYield) * years) };
    const discount = Math.exp(-rate * years);
    const name = `${kind} ${strike} at ${spot}`;
    t.ok(Math.abs(discount * blackPrice({ ...option, volatility }) - value) <= tolerance, name);
    const allowed = tolerance / (100 * discount * blackGreeks({ ...option, volatility }).vega);
    t.ok(Math.abs(impliedVolatility({ ...option, price: value / discount }) - volatility) <= allowed, `the volatility of ${name}`);
  }
});

t.test("X34: the Greeks are those that Deribit published", { skip: noChain }, async (t) => {
  const rows = recordedChain();
  const errors = ["delta", "gamma", "vega"].map((name) => worstOf(rows, (row) => blackGreeks(row)[name] - row[name]));
  // Within the last day Deribit shows the time value that is left.
  const theta = worstOf(
    rows.filter(({ years }) => years > 1 / 365),
    (row) => blackGreeks(row).theta - row.theta,
  );
  t.comment(JSON.stringify({ rows: rows.length, errors, theta }));
  t.ok(errors[0] < 0.00012 && errors[1] < 0.00001 && errors[2] < 0.0021 && theta < 0.01);
});

t.test("X33, X106: the surface that a reporter fits gives Deribit's marks within 0.03 % of the forward", { skip: noChain }, async (t) => {
  const expiries = Map.groupBy(recordedChain(), ({ expiryMs }) => expiryMs);
  t.equal(expiries.size, 4);
  for (const [expiryMs, rows] of expiries) {
    const surface = fitSurface(rows, rows[0].years);
    const worst = worstOf(
      rows,
      (row) => blackPrice({ ...row, volatility: volatilityPpmAt(surface, row) / 1e6 }) / row.forward - row.markBtc,
    );
    t.ok(worst <= 0.0003, `${expiryNameOf(expiryMs)}: ${(100 * worst).toFixed(4)} %`);
  }
});

t.test("X34: each Greek is the slope of the price, and the implied volatility gives the price back", async (t) => {
  const rows = GRID.filter(({ volatility, years }) => years > 0.001 && volatility > 0.1 && volatility < 5);
  const slope = (read, row, name, step) =>
    (read({ ...row, [name]: row[name] + step }) - read({ ...row, [name]: row[name] - step })) / (2 * step);
  const errors = [
    (row) => slope(blackPrice, row, "forward", 0.5) - blackGreeks(row).delta,
    (row) => 1e3 * (slope((each) => blackGreeks(each).delta, row, "forward", 0.5) - blackGreeks(row).gamma),
    (row) => slope(blackPrice, row, "volatility", 1e-5) / 100 - blackGreeks(row).vega,
    (row) => slope(blackPrice, row, "years", 1e-7) / 365 + blackGreeks(row).theta,
    (row) => blackPrice({ ...row, volatility: impliedVolatility({ ...row, price: blackPrice(row) }) }) - blackPrice(row),
  ].map((errorOf) => worstOf(rows, errorOf));
  t.ok(
    errors.every((error) => error < 1e-4),
    errors.join(" "),
  );
});

t.test("X34, L13: prices, Greeks, implied and interpolated volatilities have the same bits on every runtime", async (t) => {
  const surface = SURFACE_POINTS.map((point) => 600_000 - 16_000 * point + 12_800 * point * point);
  const numbers = GRID.flatMap((row) => {
    const price = blackPrice(row);
    return [price, ...Object.values(blackGreeks(row)), impliedVolatility({ ...row, price }) ?? -1, volatilityPpmAt(surface, row)];
  });
  t.ok(numbers.every(Number.isFinite));
  t.equal(
    createHash("sha256")
      .update(new Uint8Array(Float64Array.from(numbers).buffer))
      .digest("hex"),
    "08438ea612d60e252b8dbb3637bfd2bcbd26822719a7254829132db6832063d2",
  );
});

t.test("X105: an expiry is read in every spelling, and a wrong date is none", async (t) => {
  const spellings = ["25DEC26", " 25dec26 ", "2026-12-25", "2026-12-25T09:00+01:00", "25DEC26T080000"];
  t.same(new Set(spellings.map(parseExpiry)), new Set([Date.UTC(2026, 11, 25, 8)]));
  const days = Array.from({ length: 4_000 }, (_, at) => Date.UTC(2026, 0, 1 + at, 8));
  const nameOf = (ms) =>
    new Date(ms)
      .toUTCString()
      .replace(/^.{5}0?(\d+) (\w+) 20(\d\d).*/, "$1$2$3")
      .toUpperCase();
  t.same(
    days.filter((ms) => expiryNameOf(ms) !== nameOf(ms) || parseExpiry(nameOf(ms)) !== ms),
    [],
  );
  t.equal(expiryNameOf(parseExpiry("2027-01-01T16:00:05Z")), "1JAN27T160005");
  t.same(["31FEB27", "25XYZ26", "25ANF26", "12/25/2026", "2026-12-25T16:00", ""].map(parseExpiry).filter(Boolean), []);
});
