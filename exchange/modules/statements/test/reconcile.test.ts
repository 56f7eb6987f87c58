/** The SDK and the command against a real validator in this process. A second address of the same node is the one that lies. */

import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { findPeer } from "../../../../command/peers.ts";
import { keepReconciling, reconcile } from "../../../../scripts/entries/reconcile.ts";
import { runSealstone } from "../../../../test/support/run_sealstone.ts";
import { formatUnits } from "../../../../types/assets/units.ts";
import { toHex } from "../../../../types/bytes.ts";
import { readChainSide } from "../commands/agent/chain_side.ts";
import { loadLibrary } from "../commands/books/libraries.ts";
import { batchesOf, coverageOf, csvOf, namesIn, plantBreaks, tally } from "../sim/planted_breaks.ts";
import { camtEntry, camtFile, camtPayment, camtStatement, partyOf } from "./books.ts";
import { startChain } from "./local_chain.ts";
import { findPostgres, startPostgres } from "./postgres_server.ts";

t.setTimeout(180_000);

const change = (fields) => (events) => events.with(5, { ...events[5], fields: { ...events[5].fields, ...fields } });
const LIES = {
  dropped: (events) => events.toSpliced(5, 1),
  newestDropped: (events) => events.slice(1),
  swapped: (events) => events.with(5, events[6]).with(6, events[5]),
  otherPayee: change({ counterparty: partyOf(9) }),
  otherReference: change({ reference: 77_777 }),
  garbled: change({ amount: "x" }),
};

t.test("a validator with statements", { timeout: 180_000 }, async (t) => {
  const { directory, url, connect, seeds, clients } = await startChain(t, 4);
  const [owner, float, first, second] = clients;
  const { account } = owner;
  const [file, journal] = [join(directory, "book.csv"), join(directory, "journal.sqlite")];
  const seedFiles = seeds.map((seed, at) => {
    writeFileSync(join(directory, `${at}.seed`), toHex(seed), { mode: 0o600 });
    return ["--seed-file", join(directory, `${at}.seed`)];
  });
  const run = (...args) => runSealstone(...args, "--node", url, "--json");
  await t.rejects(owner.statements.read(), { reason: "notWatched" });
  t.equal((await run("statement", "watch", ...seedFiles[0])).code, 0);
  const empty = await owner.statements.read();
  const { asset, decimals, symbol, sinceMs: timeMs } = empty;
  const books = plantBreaks({ count: 240, breaks: 12, payees: [first.account, second.account] });
  const pay = (payments) => owner.send(batchesOf(payments, { asset, size: 1_000 })[0]);
  await pay(books.payments);
  const save = (rows) => writeFileSync(file, csvOf(rows, { timeMs, decimals }));
  save(books.rows);
  const options = { account, with: file, ...coverageOf(timeMs) };
  const flags = [
    "statement",
    "reconcile",
    "--account",
    account,
    "--with",
    file,
    "--grace",
    "0",
    "--from",
    options.from,
    "--cut-off",
    options.cutOff,
  ];
  const flagsWith = (source) => flags.with(flags.indexOf(file), source);
  /** `edit` gets each page of events that the first address sends. */
  const lyingClient = (edit, others = []) =>
    connect({
      url: [`${url}/other`, ...others],
      async fetch(address, init) {
        const response = await fetch(address.replace("/other", ""), init);
        return /\/other.*\/events\/moved/.test(address) ? Response.json(edit(await response.json())) : response;
      },
    });

  await t.test("BR14: a statement has the transfers and the fee, and goes on from an earlier one", async (t) => {
    const whole = await owner.statements.read();
    t.same(
      whole.entries.slice(1).map(({ units, reference }) => [-units, reference]),
      books.payments.map(({ amount, reference }) => [amount, reference]),
    );
    t.same([whole.entries[0].kind, whole.opening, whole.closing], ["fee", empty.closing, (await owner.balance()).units]);
    t.same((await owner.statements.read({ after: empty })).entries, whole.entries);
    const noPages = lyingClient(() => ({}));
    t.same((await noPages.statements.read({ account, after: whole })).entries, whole.entries);
    t.equal((await run("statement", "show", account, "--count", "3")).json.count, whole.entries.length);
  });

  await t.test("BR20: a statement does not go on from a state that is older than its last one", async (t) => {
    const saved = new Map();
    const fetchOnce = async (address, init) => {
      if (!saved.has(address)) saved.set(address, await fetch(address.replace("/other", ""), init));
      const response = saved.get(address).clone();
      return /v1\/status/.test(address) ? Response.json({ ...(await response.json()), executedHeight: 0 }) : response;
    };
    const stale = connect({
      url: [`${url}/other`, url],
      fetch: (address, init) => (address.includes("/other") ? fetchOnce : fetch)(address, init),
    });
    await first.statements.watch();
    const old = await stale.statements.read({ account: first.account, minHeight: (await first.statements.read()).height });
    await first.pay({ to: second.account, amount: 1n });
    const after = await first.statements.read();
    const next = await stale.statements.read({ account: first.account, after });
    t.same([next.entries, after.entries.length > old.entries.length], [after.entries, true]);
  });

  await t.test("BR19, BR20: no lie is accepted, and the next node goes on", async (t) => {
    for (const [name, lie] of Object.entries(LIES)) {
      const edit = (page) => ({ ...page, events: lie(page.events) });
      await t.rejects(lyingClient(edit).statements.read({ account }), { reason: "wrongMovements" }, name);
    }
    const edit = (page) => ({ ...page, events: LIES.dropped(page.events) });
    t.equal((await lyingClient(edit, [url]).statements.read({ account })).entries.length, books.payments.length + 1);
    const pruned = await reconcile(
      lyingClient((page) => ({ ...page, next: null })),
      options,
    );
    t.match(pruned, { status: "unknown", differences: { length: 0 }, books: { chain: { reason: /use an archive node/ } } });
  });

  await t.test("BR16, BR24: the command finds every class, invents none, and its report carries the proof", async (t) => {
    const { code, json } = await run(...flags, "--report", join(directory, "report.html"));
    t.same([code, tally(json, books.planted)], [3, { planted: 12, found: 12, invented: 0 }]);
    t.match(readFileSync(join(directory, "report.html"), "utf8"), /12 breaks/);
    const { digest, movements } = json.books.chain.proof;
    const digests = movements.map((payload) => createHash("sha256").update(Buffer.from(payload, "hex")).digest("hex"));
    t.ok(movements.length > 200 && digests.at(-1) === digest && movements.slice(1).every((payload, at) => payload.includes(digests[at])));
    t.equal((await reconcile(owner, { ...options, fees: true })).counts.unexpected, 3, "BR21: the fee counts on request");
    t.match(await run(...flagsWith(`${file}.absent`)), { code: 2, json: { status: "unknown" } });
    for (const wrong of [["--repair"], ["--daily-limit", "5"], ["--report", file], ["--every", "1s"], ["--float", account]])
      t.equal((await run(...flags, ...wrong)).code, 1, wrong.join(" "));
  });

  const wanted = { planted: 10, found: 10, invented: 0 };
  const withoutBalances = new Set([...books.planted].filter((name) => !name.startsWith("unexplained")));
  const programs = findPostgres();
  const skip = (programs === undefined && "PostgreSQL is not installed") || (findPeer("pg") === undefined && "pg is not installed");
  await t.test("BR15: the same breaks in a view of a real PostgreSQL server", { skip, timeout: 60_000 }, async (t) => {
    const server = await startPostgres(programs);
    t.teardown(server.stop);
    const writer = new (loadLibrary("pg").Client)({ connectionString: server.urlOf() });
    await writer.connect();
    const values = books.rows.map(({ to, amount, reference }) => `(${formatUnits(-amount, decimals)}, ${reference ?? "NULL"}, '${to}')`);
    await writer.query(`CREATE VIEW payouts AS SELECT timestamptz '${options.from}' AS time, *
      FROM (VALUES ${values.join()}) AS rows (amount, reference, counterparty)`);
    await writer.end();
    const { json } = await run(...flagsWith("pg:payouts").slice(0, 8), "--database", server.urlOf());
    t.same(tally(json, withoutBalances), wanted);
  });

  await t.test(
    "BR15: a camt.053 statement",
    { skip: findPeer("fast-xml-parser") === undefined && "fast-xml-parser is not installed" },
    async (t) => {
      const day = options.from.slice(0, 10);
      const decimalOf = (units) => formatUnits(units, decimals);
      const items = books.payments.map(({ amount, reference }) =>
        camtEntry(decimalOf(-amount), camtPayment(reference ?? "NOTPROVIDED"), { day }),
      );
      const closing = decimalOf(books.payments.reduce((sum, { amount }) => sum - amount, 0n));
      writeFileSync(`${file}.xml`, camtFile(camtStatement(items, { closing, from: day, to: day })));
      const report = await reconcile(owner, { account, with: `${file}.xml`, currency: "EUR" });
      t.match(report, { status: "reconciled", asset: symbol, counts: { matched: items.length } });
    },
  );

  await t.test("BR17, BR21: repairs stay within the limit and happen once, and a late original is a duplicate", async (t) => {
    const more = [
      { to: first.account, amount: -700n, reference: 901 },
      { to: partyOf(9), amount: 701n, reference: 902 },
      { to: first.account, amount: 5_000n, reference: 903 },
    ];
    save([...books.rows, ...more]);
    const repairing = [...flags, "--repair", "--daily-limit", formatUnits(2_000n, decimals), "--journal", journal, ...seedFiles[1]];
    const repairsIn = ({ json }) => json.differences.flatMap(({ repair }) => repair ?? []);
    const rest = [/payeeNotFound.*left to a person/, /daily limit/];
    t.match(repairsIn(await run(...repairing)), { length: 5, ...[/^paid in/, /^paid in/, /^paid in/, ...rest] });
    t.match(repairsIn(await run(...repairing)), { length: 2, ...rest });
    const reports = keepReconciling(owner, { ...options, float: float.account, everyMs: 1 });
    const before = namesIn((await reports.next()).value);
    await pay(books.rows.slice(0, 1));
    const after = namesIn((await reports.next()).value);
    await reports.return();
    t.same([before.length, after.filter((name) => !before.includes(name))], [12, ["duplicate 1"]]);
    const later = await readChainSide(owner.statements, {
      ...empty,
      asset: empty,
      float: float.account,
      graceMs: 0,
      fromMs: Date.now(),
      isFromGiven: true,
    });
    t.equal(later.float.fromMs, later.float.sinceMs, "BR23: the float is read whole, whatever the period");
    const paid = (await float.statements.read()).entries.flatMap(({ reference }) => reference ?? []);
    t.same(paid.sort(), [1, 121, 901]);
  });

  await t.test("BR16: an account that is not watched, or a node that is gone, is unknown", async (t) => {
    t.equal((await run("statement", "unwatch", ...seedFiles[0])).code, 0);
    t.match(await reconcile(owner, options), { status: "unknown", books: { chain: { reason: /not watched/ } } });
    const gone = connect({ fetch: () => Promise.reject(new TypeError("fetch failed")) });
    t.match(await reconcile(gone, options), { status: "unknown", books: { chain: { reason: /No node answered/ } } });
  });
});
