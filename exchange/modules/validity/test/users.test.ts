/** Private transfers from outside, on a real validator with real proofs: wallets, an operator that lies, a search for hidden amounts, and
 *  the dashboard. Wallets reach the operator through their `fetch`. */

import { Buffer } from "node:buffer";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { createClient, privateTransfers, testnetAccount } from "../../../../client/index.ts";
import { systemCodeOf } from "../../../../command/failure.ts";
import { OWN_RUNTIME } from "../../../../command/runtimes.ts";
import { createBlstBackend } from "../../../../crypto/bls_blst.ts";
import { openBrowser } from "../../../../scripts/bench/chromium.ts";
import { openPage } from "../../../../scripts/docs/open_page.ts";
import { startProver } from "../../../../scripts/entries/prover.ts";
import { startTestnet } from "../../../../scripts/entries/testnet.ts";
import { checkLayout } from "../../../../test/client/dashboard/layout.ts";
import { DESK, WAIT_MS_MAX, watchErrors } from "../../../../test/testnet/dashboard_journeys.ts";
import { executable, hasNoBrowser } from "../../../../test/testnet/example_page.ts";
import { testnetDirectoryOf } from "../../../../testnet/control/directories.ts";
import { findLibrary } from "../node/kimchi/library.ts";
import { proofBytesOf, SHAPES } from "../wire/shapes.ts";

t.setTimeout(300_000);

const skip = (findLibrary() === undefined && "o1js is not installed") || (OWN_RUNTIME !== "node" && "it runs on Node");
const OPERATOR = "https://operator.invalid";
const CLIENT_OPTIONS = { bls: createBlstBackend(), deadlineMs: 120_000, requestDeadlineMs: 30_000 };
const [DEPOSIT, PAID, WITHDRAWN] = [900_000_000_000n, 271_828_182_845n, 31_415_926_535n];

/** As bytes in both orders, as their hex, and as decimals of units and of whole dollars. */
function formsOf(units) {
  const big = Buffer.from(units.toString(16).padStart(10, "0"), "hex");
  const bytes = [big, big.toReversed()].map((each) => Buffer.from(each));
  return [...bytes, ...bytes.map((each) => each.toString("hex")), String(units), String(units).replace(/\d{6}$/, ".$&")];
}

/** The validator still runs, and may have replaced the file since it was listed. */
function contentOf({ parentPath, name }) {
  try {
    return readFileSync(join(parentPath, name));
  } catch (error) {
    if (systemCodeOf(error) !== "ENOENT") throw error;
    return Buffer.alloc(0);
  }
}

t.test("private transfers on a testnet", { skip }, async (t) => {
  const prover = startProver("small");
  t.teardown(() => prover.stop());
  const net = await startTestnet({ module: "validity", validators: 1 });
  t.teardown(() => net.stop());
  const [responses, events, proofs] = [[], [], []];
  const honest = (url, init) => operator.fetch(new Request(url, init));
  const connect = (index, toOperator = honest) => {
    async function recording(url, init) {
      if (url.startsWith(OPERATOR)) return toOperator(url, init);
      const response = await fetch(url, init);
      responses.push(Buffer.from(init.body ?? []), Buffer.from(await response.clone().arrayBuffer()));
      return response;
    }
    return createClient({ ...CLIENT_OPTIONS, url: net.url, account: testnetAccount(index), fetch: recording }).use(privateTransfers)
      .private;
  };
  const [venue, ada, bob, eve] = [0, 1, 2, 3].map((index) => connect(index));
  await venue.create({ asset: "USD", shape: "small" });
  const operator = await venue.operate({ store: new Map() });
  await operator.setUrl(OPERATOR);
  await Promise.all([ada.deposit({ amount: DEPOSIT }), bob.deposit({ amount: "0", asset: "usd" }), eve.deposit({ amount: "10" })]);
  const stopping = new AbortController();
  const prove = async (values) => proofs.shift() ?? prover.prove(values);
  const running = operator.run({ prover: { prove }, signal: stopping.signal, gatherMs: 100, onEvent: (event) => events.push(event) });
  t.teardown(() => stopping.abort());
  const [bobs, evesId] = [testnetAccount(2).id, (await eve.balance()).id];

  await t.test("ZK11: bad input is refused before anything is signed", async (t) => {
    const bad = [
      { to: bobs, amount: "-1" },
      { to: bobs, amount: "0.0000001" },
      { to: bobs, amount: 5 },
      { to: bobs, amount: 2n ** 48n },
      { to: bobs, amount: "1", asset: "BTC" },
      { to: bobs, amount: "1", rollup: 2 },
      { to: bobs, amount: "1", wait: false },
      { to: testnetAccount(5).id, amount: "1" },
      { to: 9, amount: "1" },
      { transfers: Array(6).fill({ to: bobs, amount: "1" }) },
    ];
    for (const request of bad) await t.rejects(ada.pay(request), { type: "notSent", reason: "badInput" });
    await t.rejects(eve.pay({ to: bobs, amount: "10.000001" }), { type: "notSent", reason: "insufficientFunds", message: /has 10 USD/ });
    await t.rejects(ada.pay({ transfers: [], operatorUrl: "http://operator.invalid" }), { message: /needs an https address/ });
    await t.rejects(ada.operate({ store: new Map() }), { reason: "badInput" });
    const resultOf = async (body) => (await (await honest(`${OPERATOR}/v1/sheets`, { method: "POST", body })).json()).result;
    const bodies = ["{", "x".repeat(20_000), JSON.stringify({ rollup: 1, id: 1, key: "01".repeat(32), payees: [] })];
    t.same(await Promise.all(bodies.map(resultOf)), ["badRequest", "badRequest", "notSigned"]);
  });

  await t.test("ZK2, ZK12: a damaged proof ends no node, and the next one settles payments and a withdrawal", async (t) => {
    proofs.push(new Uint8Array(proofBytesOf(SHAPES.small)).fill(255));
    const [payment] = await Promise.all([
      ada.pay({ to: bobs, amount: PAID }),
      ada.withdraw({ amount: WITHDRAWN }),
      eve.pay({ transfers: [] }),
    ]);
    t.equal(events.filter(({ reason }) => reason === "badProof").length, 1);
    t.equal(await ada.outcome(payment), "settled");
    t.has(await connect(2, () => Promise.reject(new Error("gone"))).balance(), { amount: "271828.182845", symbol: "USD" });
    t.equal((await ada.balance()).units, DEPOSIT - PAID - WITHDRAWN);
  });

  await t.test(
    "ZK11: an operator that takes a transfer batch and denies it is not paid twice, and cannot slip in a transfer batch",
    async (t) => {
      const lying = (change) => async (url, init) => {
        const hasSheet = "sheet" in JSON.parse(Buffer.from(init.body).toString());
        const response = await (await honest(url, init)).json();
        if (response.result === "staleChallenge" || response.ids !== undefined) return Response.json(response);
        return Response.json(await change(response, hasSheet));
      };
      const denying = lying((response, hasSheet) => (hasSheet ? { ...response, result: "conflict" } : response));
      await connect(3, denying).pay({ to: bobs, amount: "1" });
      let isSettled = false;
      const hiding = lying(async (response, hasSheet) => {
        if (!hasSheet) return isSettled ? { ...response, sheets: [] } : response;
        await eve.pay({ transfers: [] });
        isSettled = true;
        return { result: "conflict", sheets: [] };
      });
      await t.rejects(connect(3, hiding).pay({ to: bobs, amount: "2" }), { type: "unfinished", reason: "conflict" });
      t.equal((await eve.balance()).amount, "7");
      const { link } = await ada.pay({ transfers: [] });
      const forged = { previous: link, expiresAtMs: 2 ** 50, withdrawal: "0", payments: [], transfers: [{ payee: evesId, amount: "5" }] };
      const forging = lying(() => ({ result: "ok", sheets: [{ ...forged, signature: "00".repeat(64) }] }));
      await t.rejects(connect(1, forging).pay({ to: bobs, amount: "1" }), { type: "notSent", message: /a sheet that you have not signed/ });
    },
  );

  await t.test("ZK5: no hidden amount is in a block, a store, a log or a response, and the public ones are", async (t) => {
    const read = async (path) => Buffer.from(await (await fetch(`${net.urls[0]}${path}`)).arrayBuffer());
    const { finalHeight } = JSON.parse(await read("/v1/status"));
    const blocks = await Promise.all(Array.from({ length: finalHeight }, (_, at) => read(`/v1/blocks/${at + 1}`)));
    const hashes = new Set(blocks.flatMap((block) => JSON.parse(block).transactions ?? []).map((each) => each.hash ?? each));
    const details = await Promise.all([...hashes].map((hash) => read(`/v1/transactions/${hash}/details`)));
    const paths = ["tables/accounts", "tables/rollups", "events/settled", "events/withdrawn"].map((path) => `/v1/modules/validity/${path}`);
    const files = readdirSync(testnetDirectoryOf(net.name).path, { recursive: true, withFileTypes: true }).filter((each) => each.isFile());
    const places = {
      files: files.map(contentOf),
      responses: [...responses, ...blocks, ...details, ...(await Promise.all([...paths, "/metrics"].map(read)))],
      operator: [Buffer.from(JSON.stringify(events))],
    };
    const whereIs = (units) =>
      Object.keys(places).filter((name) => places[name].some((bytes) => formsOf(units).some((form) => bytes.includes(form))));
    t.ok(hashes.size >= 9 && files.some(({ name }) => name.endsWith(".log")), "transactions and logs are searched");
    t.same(whereIs(WITHDRAWN), ["files", "responses"]);
    t.same([PAID, DEPOSIT - PAID - WITHDRAWN, PAID + 1_000_000n, PAID + 3_000_000n].flatMap(whereIs), []);
  });

  await t.test("ZK8: without the operator a payment stays unfinished, and its payer exits with that money", async (t) => {
    stopping.abort();
    await running;
    await t.rejects(bob.pay({ to: evesId, amount: "5", waitMs: 1 }), { type: "unfinished", reason: "deadline" });
    const waiting = await bob.pay({ to: evesId, amount: "5", waitMs: 0 });
    t.same([await bob.outcome(waiting), await bob.outcome({ ...waiting, expiresAtMs: 1 })], ["pending", "void"]);
    t.has(await bob.exit({ wait: true }), { stage: "exited", amount: "271831.182845", showsKey: false });
    await t.rejects(ada.pay({ to: bobs, amount: "1" }), { message: /has no account/ });
  });

  await t.test("the dashboard shows the rollup, its batches and public movements", { skip: hasNoBrowser }, async (t) => {
    await using browser = await openBrowser(executable ?? "");
    browser.setDefaultTimeout(WAIT_MS_MAX);
    const errors = watchErrors(browser);
    const page = await browser.newPage();
    await page.setViewportSize(DESK);
    await page.goto(await net.openDashboard());
    await openPage(page, "Private");
    await page.getByRole("row", { name: /^Exit 271,831\.182845 USD/ }).waitFor();
    await page.getByRole("rowheader", { name: "1 of rollup 1" }).waitFor();
    await checkLayout(t, page);
    t.same(errors, []);
  });
});
