/** A consortium on a testnet: its members change, one of them floods, and Python writes (OG8). */

import { execFile } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { promisify } from "node:util";
import t from "tap";
import { slotsOf } from "../../chaos/modules/slots.ts";
import { createClient, testnetAccount } from "../../client/index.ts";
import { hashTransaction } from "../../crypto/hashes.ts";
import { blocksOf } from "../../scripts/docs/blocks.ts";
import { startTestnet } from "../../scripts/entries/testnet.ts";
import { toHex } from "../../types/bytes.ts";
import { buildTransaction } from "../../types/transactions/transaction.ts";
import { application } from "../support/consortium_application.ts";
import { PEERS_FOLDER } from "../support/peers.ts";
import { runSealstone } from "../support/run_sealstone.ts";

t.setTimeout(300_000);

const PYTHON_FOLDER = join(PEERS_FOLDER, "python");
const skip = existsSync(join(PYTHON_FOLDER, "nacl")) ? false : `PyNaCl is not installed in ${PYTHON_FOLDER}`;
/** Each takes an eighth of a block's gas. */
const FLOOD = 250;

t.test("a consortium of four and a candidate", async (t) => {
  await using net = await startTestnet({
    module: "consortium",
    candidates: 1,
    application: new URL("../support/consortium_application.ts", import.meta.url),
    parameters: { chair: testnetAccount(0).id, postsMax: 100 },
  });
  const boardOf = (index) => createClient({ url: net.urls[index], account: net.accounts[index] }).use(application).board;

  await t.test("a flood of one member leaves another's writes their share of each block", async (t) => {
    const [{ id: sender, sign }, honest] = [net.accounts[3], boardOf(0)];
    await honest.post({ id: 0 });
    const envelope = { chainId: net.chainId, sender, expiryHeight: 100_000, feeMax: 0n, operations: slotsOf(application, "grind", {}) };
    const flood = Array.from({ length: FLOOD }, (_, nonce) => buildTransaction({ payload: { ...envelope, nonce }, sign }));
    // Without a quorum the whole flood waits, so that the write comes behind all of it.
    await Promise.all([net.pause(1), net.pause(2)]);
    const post = (body) =>
      fetch(`${net.urls[3]}/v1/transactions`, { method: "POST", body, headers: { "content-type": "application/octet-stream" } });
    const taken = [];
    for (const bytes of flood) if (await post(bytes).then(async (response) => (await response.text()) && response.ok)) taken.push(bytes);
    const writing = honest.post({ id: 1 });
    await Promise.all([net.resume(1), net.resume(2)]);
    const { height } = await writing;
    const heightOf = async (bytes) =>
      (await (await fetch(`${net.urls[3]}/v1/transactions/${hashTransaction(bytes)}?waitMs=30000`)).json()).height;
    const heights = [];
    for (const bytes of taken) heights.push(await heightOf(bytes));
    const later = heights.filter((each) => each > height).length;
    t.ok(later > taken.length / 2 && taken.length > 50, `the write overtook ${later} of ${taken.length} earlier transactions`);
  });

  await t.test("the candidate writes once it is admitted, and a removed member no longer does", async (t) => {
    t.match(await boardOf(4).post({ id: 4 }), { ok: false, advice: /writes for no member/ });
    t.equal(await net.command("admit 4"), "node 4 is a member");
    t.match(await boardOf(4).post({ id: 4 }), { ok: true });
    t.equal(await net.command("remove 1"), "node 1 is no member any more");
    const removed = createClient({ url: net.urls[0], account: net.accounts[1] }).use(application).board;
    t.match(await removed.post({ id: 5 }), { ok: false, advice: /writes for no member/ });
    t.match(await boardOf(0).posts.get({ id: 4 }), { value: { member: net.accounts[4].id, members: 5 } });
    await t.rejects(net.command("admit 4"), /a member already/);
    t.equal((await runSealstone("module", "board", "strike", "--id", "4", "--from", "0", "--node", net.urls[0], "--json")).code, 0);
  });

  await t.test("the node encodes an operation as the SDK does, and names what is wrong with an input", async (t) => {
    async function encode(body) {
      const response = await fetch(`${net.urls[0]}/v1/modules/board/operations/post/encode`, { method: "POST", body });
      return response.json();
    }
    const payload = { chainId: net.chainId, sender: net.accounts[0].id, nonce: 0, expiryHeight: 1, feeMax: 0n };
    const bytes = buildTransaction({
      payload: { ...payload, operations: slotsOf(application, "post", { id: 7 }) },
      sign: net.accounts[0].sign,
    });
    t.same(await encode('{"id":7}'), { slots: toHex(bytes.subarray(-64)) });
    for (const body of ['{"id":-1}', "{}", '{"id":7,"other":1}', "[7]", "{"])
      t.match(await encode(body), { error: { code: "badRequest" } }, body);
  });
});

t.test("the manual's Python example writes", { skip }, async (t) => {
  const blocks = ["docs/operate/consortium.md", "docs/reference/consortium.md"].flatMap((page) => blocksOf(page));
  const [example, output] = blocks
    .filter(({ markers }) => markers["tested-by"] === "test/testnet/consortium.test.ts")
    .map(({ text }) => text);
  const cwd = t.testdir({ "notices.ts": blocks.find(({ markers }) => markers.file === "notices.ts").text });
  await using net = await startTestnet({
    module: "consortium",
    validators: 1,
    application: join(cwd, "notices.ts"),
    parameters: { noticesMax: 9 },
  });
  writeFileSync(join(cwd, "app.seed"), `${toHex(net.accounts[0].seed)}\n`);
  const env = { ...process.env, PYTHONPATH: PYTHON_FOLDER, SEALSTONE_NODE: net.urls[0], no_proxy: "*" };
  t.equal((await promisify(execFile)("python3", ["-c", example], { env, cwd })).stdout, output);
});
