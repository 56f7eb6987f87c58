/** `consortium change-owner` beside a hostile member, against a server that stands in for the node and runs the real ledger. */

import { once } from "node:events";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import t from "tap";
import { slotsOf } from "../../../chaos/modules/slots.ts";
import { changeOwner } from "../../../cli/consortium/owner.ts";
import { writeSeed } from "../../../cli/keys.ts";
import { accountFromSeed, generateSeed } from "../../../client/keys.ts";
import { readAccount } from "../../../command/sdk/account.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { TestConsortium } from "../../../ledger/modules/test_consortium.ts";
import { accountAt, NO_DEPOSITS, Run, revisionBeside } from "../../../ledger/modules/test_run.ts";
import { appOf } from "../../../test/node/rpc/fake_core.ts";
import { STATES } from "../../../test/support/modules.ts";
import { signedMemberRequestCodec } from "../../../types/members/member_request.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { buildTransaction } from "../../../types/transactions/transaction.ts";
import { consortium, INVITATIONS_MAX, WRITERS_MAX } from "../api.ts";
import { state } from "../state/index.ts";
import { EPOCH, FOUNDER } from "./listed.ts";

const HOSTILE = accountAt(1);
const account = accountFromSeed(new Uint8Array(32).fill(9));

/** `before` sees each request of the command, and acts in an earlier block. With `isRefusing` the node has executed that block when it
 *  checks the request. The server reports every account as open. */
async function found(t, before, { isRefusing = false, revision = LATEST_REVISION } = {}) {
  const revised = revisionBeside([], revision);
  const members = new TestConsortium(
    [account.id, HOSTILE, accountAt(2), accountAt(3)],
    [STATES.find(({ api }) => api.name === "members"), state],
  );
  const run = new Run(revised, [plannedModuleOf(revised[0].api, NO_DEPOSITS)], { addsGas: false, consortium: members });
  run.execute([]);
  const { ledger } = run;
  const [receipts, nonces] = [new Map(), new Map()];
  const nameOf = (code) => ledger.describeCode(code);
  const rowOf = (id) => ledger.query("candidates").all.find((member) => member.id === id);

  function submit(bytes) {
    const { transaction } = ledger.parse(bytes);
    const { hash, sender, nonce, decoded, changesCandidates } = transaction;
    if (changesCandidates) before({ run, sender, owner: decoded.operation.owner });
    const checked = ledger.check(transaction, 0n, "present");
    if (isRefusing && !checked.ok) return { error: { ...checked.refusal, message: checked.refusal.advice } };
    const [{ code, operationCodes }] = run.execute([transaction]).receipts;
    if (nameOf(code) !== "unknownSender") nonces.set(sender, nonce + 1);
    receipts.set(hash, {
      code,
      codeName: nameOf(code),
      operationCodes: [...operationCodes],
      operationCodeNames: [...operationCodes].map(nameOf),
    });
    return { hash, status: "accepted" };
  }

  const app = appOf({ chainId: ledger.chainId });
  async function respond(request) {
    const [, , route, name] = new URL(request.url, "http://localhost").pathname.split("/");
    if (route === "members") {
      const listed = ledger.query("candidates").all.map(({ id, owner, offeredTo }) => ({ ...FOUNDER, member: id, owner, offeredTo }));
      return { ...EPOCH, members: listed };
    }
    if (request.method === "POST") return submit(await buffer(request));
    const position = { height: 1, index: 0, blockHash: name, lane: "open", position: 0, builder: null, paid: "0" };
    if (route === "transactions") return { hash: name, status: "final", ...position, ...receipts.get(name) };
    const json = await (await app.request(request.url)).json();
    if (route === "status") return { ...json, revision };
    return route === "accounts" ? { ...json, nonces: { base: nonces.get(name) ?? 0, used: [] } } : json;
  }
  const server = createServer(async (request, response) => {
    const json = await respond(request);
    const status = json.error !== undefined ? 422 : request.method === "POST" ? 202 : 200;
    response.writeHead(status, { "content-type": "application/json", connection: "close" }).end(JSON.stringify(json));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => server.close());
  const member = { node: `http://127.0.0.1:${server.address().port}`, chainId: ledger.chainId, account };
  const directory = t.testdir();
  const seedFile = join(directory, "owner.seed");
  return {
    run,
    nonces,
    directory,
    seedFile,
    ownerNow: () => rowOf(account.id).owner,
    change: () => changeOwner(member, { id: account.id, seedFile }),
  };
}

/** The hostile member offers itself to the new key first, so many times. */
function offeringFirst(count) {
  let left = count;
  return ({ run, sender, owner }) => sender === account.id && left-- > 0 && run.send(HOSTILE, { type: "owner", owner });
}

t.test("OG3: a member that wins every race for the new key does not delay the change", async (t) => {
  const claims = [];
  const { seedFile, ownerNow, change } = await found(t, ({ run, owner }) => claims.push(run.send(HOSTILE, { type: "owner", owner })));
  const key = generateSeed();
  writeSeed(seedFile, key);
  t.same([await change(), ownerNow()], new Array(2).fill(accountFromSeed(key).id));
  t.same(claims, ["memberExists", "memberExists"]);
});

t.test("OG3: a member that can add no more writers still gets its new owner", async (t) => {
  const { run, nonces, ownerNow, change } = await found(t, () => undefined);
  const add = (index) => slotsOf(consortium, "addWriter", { account: index.toString(16).padStart(64, "0"), consent: new Uint8Array(64) });
  const batches = WRITERS_MAX / 64;
  for (let batch = 0; batch < batches; batch++)
    run.send(account.id, Array.from({ length: 64 }, (_, at) => add(1 + 64 * batch + at)).flat());
  t.equal(run.send(account.id, add(WRITERS_MAX + 1)), "limitReached");
  nonces.set(account.id, batches + 1);
  t.equal(await change(), ownerNow());
});

t.test(
  "OG3: before revision 6, if another member offers itself to the new key first, a fresh key follows, and only that one is saved",
  async (t) => {
    const { directory, seedFile, ownerNow, change } = await found(t, offeringFirst(3), { revision: 5 });
    const owner = await change();
    t.same([ownerNow(), (await readAccount(seedFile)).id], [owner, owner]);
    t.same(readdirSync(directory), ["owner.seed"]);
  },
);

t.test("OG5: a member that has used up its invitations is told the way out", async (t) => {
  const { run, nonces, seedFile, ownerNow, change } = await found(t, () => undefined);
  const invitations = Array.from({ length: INVITATIONS_MAX }, (_, at) => slotsOf(consortium, "invite", { account: accountAt(10 + at) }));
  t.equal(run.send(account.id, invitations.flat()), "ok");
  nonces.set(account.id, 1);
  const { code, message } = await change().catch((error) => error);
  const { id } = await readAccount(seedFile);
  t.same([code, message.includes(`consortium invite --account ${id}`), ownerNow()], ["usage", true, account.id]);
  t.equal(run.send(accountAt(2), slotsOf(consortium, "invite", { account: id })), "ok");
  t.same([await change(), ownerNow()], [id, id]);
});

t.test("OG3: before revision 6, no block shows the new key before the offer to it", async (t) => {
  const heights = [];
  const { run, change } = await found(t, ({ run }) => heights.push(run.ledger.height), { revision: 5 });
  const { height } = run.ledger;
  await change();
  t.equal(heights[0], height);
});

t.test("OG3: the tries are bounded, and leave the owner as it is and no file", async (t) => {
  const { seedFile, ownerNow, change } = await found(t, offeringFirst(Number.POSITIVE_INFINITY), { revision: 5 });
  await t.rejects(change(), { code: "liveness", message: /run this command again/ });
  t.same([ownerNow(), existsSync(seedFile)], [account.id, false]);
});

t.test("OG3: a key file that exists is never replaced", async (t) => {
  const { seedFile, ownerNow, change } = await found(t, offeringFirst(1), { revision: 5 });
  writeSeed(seedFile, generateSeed());
  const text = readFileSync(seedFile, "utf8");
  await t.rejects(change(), { code: "usage", message: /name a file that does not exist/ });
  t.same([ownerNow(), readFileSync(seedFile, "utf8")], [account.id, text]);
});

t.test("OG3: a saved key whose account is open, as after an interrupted run, accepts with the nonce 0", async (t) => {
  const { seedFile, ownerNow, change } = await found(t, () => undefined);
  writeSeed(seedFile, generateSeed());
  const { id } = await readAccount(seedFile);
  t.same([await change(), ownerNow()], [id, id]);
});

t.test("OG3: if another member invites the key first and then ends that invitation, the key is invited again", async (t) => {
  const heir = accountAt(7);
  for (const isRefusing of [false, true]) {
    const results = [];
    function before({ run, sender, owner }) {
      const invite = (invited) => run.send(HOSTILE, slotsOf(consortium, "invite", { account: invited }));
      const handOver = { type: "owner", owner: heir };
      if (sender === account.id) results.push(invite(owner));
      else if (results.length === 1) results.push(run.send(HOSTILE, handOver), invite(heir), run.send(heir, handOver));
      if (sender !== account.id && !existsSync(seedFile)) results.push("the key signs before it is saved");
    }
    const { seedFile, ownerNow, change } = await found(t, before, { isRefusing });
    t.equal(await change(), ownerNow());
    t.same(results, ["ok", "ok", "ok", "ok"]);
  }
});

t.test("OG3: a key that has accepted another member is not reported as the owner", async (t) => {
  const { ownerNow, change } = await found(t, ({ run, sender, owner }) => {
    if (sender === account.id) return;
    // A thief of the present owner's key withdraws the offer and removes the writer, with nonces that the command has not used.
    const request = { chainId: run.ledger.chainId, sender: account.id, nonce: 9, expiryHeight: 1_000, feeMax: 0n };
    const withdrawal = { request: { ...request, operation: { type: "owner", owner: account.id } }, signature: new Uint8Array(64) };
    run.execute([run.ledger.parse(signedMemberRequestCodec.encode(withdrawal)).transaction]);
    const payload = { ...request, nonce: 10, operations: slotsOf(consortium, "removeWriter", { account: owner }) };
    run.execute([run.ledger.parse(buildTransaction({ payload, sign: () => new Uint8Array(64) })).transaction]);
    run.send(HOSTILE, { type: "owner", owner });
  });
  await t.rejects(change(), { code: "usage", message: /has withdrawn the offer/ });
  t.equal(ownerNow(), account.id);
});
