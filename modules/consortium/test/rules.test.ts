/** Who may send what in a consortium, on the real ledger with hand-made epochs. */

import t from "tap";
import { slotsOf } from "../../../chaos/modules/slots.ts";
import { operation } from "../../../chaos/workload/sending.ts";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { findGenesisError } from "../../../ledger/genesis_state.ts";
import { createLedger } from "../../../ledger/ledger.ts";
import { TestConsortium } from "../../../ledger/modules/test_consortium.ts";
import { accountAt, NO_DEPOSITS, Run, revisionBeside } from "../../../ledger/modules/test_run.ts";
import { genesisFileSchema, genesisOfJson, genesisToFile } from "../../../node/config/genesis_file.ts";
import { STATES } from "../../../test/support/modules.ts";
import { ANY_STORE } from "../../../types/members/members.ts";
import { planOperations } from "../../../types/modules/upgrade_plan.ts";
import { buildTransaction } from "../../../types/transactions/transaction.ts";
import { consortium, INVITATIONS_MAX } from "../api.ts";
import { state } from "../state/index.ts";

const [A, B, C, D, E, WRITER, F] = Array.from({ length: 7 }, (_, index) => accountAt(index));
const OWN = [STATES.find(({ api }) => api.name === "members"), state];
const CONSENT = new Uint8Array(64);
const REVISION = revisionBeside([]);

function found(founders = [A, B, C, D], revised = REVISION) {
  const members = new TestConsortium(founders, OWN);
  const run = new Run(revised, [plannedModuleOf(revised[0].api, NO_DEPOSITS)], { addsGas: false, consortium: members });
  const call = (sender, name, input) => run.send(sender, slotsOf(consortium, name, input));
  /** A sender that gets as far as a handler has this result. */
  const mayWrite = (sender) => ["notWriter", "notOwner"].includes(call(sender, "removeWriter", { account: E }));
  const vote = (voter, member, isExpulsion) => run.send(voter, { type: "approve", member, isExpulsion });
  const isAdmitted = (id) => run.ledger.query("candidates").all.find((member) => member.id === id).isAdmitted;
  function voteIn(id, voters) {
    call(A, "invite", { account: id });
    run.send(id, registration(id));
    for (const voter of voters) vote(voter, id, false);
  }
  return { run, members, call, mayWrite, vote, isAdmitted, voteIn };
}

function registration(id) {
  const keys = { blsPublicKey: new Uint8Array(48).fill(7), blsPossession: new Uint8Array(96), sealingPublicKey: new Uint8Array(32) };
  const proof = { bls: new Uint8Array(96), ed25519: new Uint8Array(64) };
  return { type: "register", address: "", keys: { ...keys, ed25519PublicKey: id }, store: ANY_STORE, proof };
}

function parsed(ledger, sender, nonce) {
  const operations = slotsOf(consortium, "removeWriter", { account: E });
  const payload = { chainId: ledger.chainId, sender, nonce, expiryHeight: 1_000, feeMax: 0n, operations };
  return ledger.parse(buildTransaction({ payload, sign: () => CONSENT })).transaction;
}

t.test("OG2, OG4: only members and their writers send, and only its own member removes a writer", async (t) => {
  const { call, mayWrite } = found();
  t.same([A, WRITER].map(mayWrite), [true, false]);
  t.equal(call(A, "addWriter", { account: WRITER, consent: new Uint8Array(3) }), "noConsent");
  t.equal(call(A, "addWriter", { account: WRITER, consent: CONSENT }), "ok");
  t.equal(mayWrite(WRITER), true);
  t.equal(call(B, "addWriter", { account: WRITER, consent: CONSENT }), "taken");
  t.equal(call(WRITER, "addWriter", { account: E, consent: CONSENT }), "notOwner");
  t.equal(call(B, "removeWriter", { account: WRITER }), "notWriter");
  t.equal(call(A, "removeWriter", { account: WRITER }), "ok");
  t.equal(call(WRITER, "removeWriter", { account: E }), "notMember");
});

t.test("OG2: a writer's transaction that is read in place after a request is not taken for one", async (t) => {
  const { run, call, vote } = found();
  call(A, "addWriter", { account: WRITER, consent: CONSENT });
  const { bytes } = parsed(run.ledger, WRITER, 0);
  vote(A, D, true);
  t.same(run.ledger.plain.check(bytes, 0, bytes.length), { ok: true });
});

t.test("OG2: a member and its writers lose their rights with the deciding vote, while it is still a validator", async (t) => {
  const { run, call, mayWrite, vote } = found();
  call(D, "addWriter", { account: WRITER, consent: CONSENT });
  t.same([vote(A, D, true), vote(B, D, true)], ["ok", "ok"]);
  t.same([D, WRITER].map(mayWrite), [true, true]);
  t.equal(vote(C, D, true), "ok");
  t.same([D, WRITER, A].map(mayWrite), [false, false, true]);
  t.equal(vote(D, A, true), "notMember");
  t.match(run.ledger.query("senderState", WRITER), { code: "notMember" }, "the pools drop what it has sent");
  const [receipt] = run.execute([parsed(run.ledger, D, 99)]).receipts;
  t.equal(run.ledger.describeCode(receipt.code), "unknownSender", "a leader gains nothing by including it");
});

t.test("OG2, OG3: only an invited account registers, and it writes once it is a validator", async (t) => {
  const { run, members, call, mayWrite, vote } = found();
  call(A, "addWriter", { account: WRITER, consent: CONSENT });
  t.same([run.send(E, registration(E)), run.send(WRITER, registration(WRITER))], ["notMember", "notMember"]);
  t.equal(call(D, "invite", { account: E }), "ok");
  t.same([run.send(E, registration(E)), mayWrite(E)], ["ok", false]);
  t.equal(run.send(E, { type: "address", address: "" }), "notMember", "the invitation is good for one request");
  t.equal(call(D, "invite", { account: accountAt(9) }), "ok");
  for (const voter of [A, B, C]) vote(voter, D, true);
  t.equal(run.send(accountAt(9), registration(accountAt(9))), "notMember", "the invitation ends with its member");
  const other = found();
  other.members.admit(other.run, E);
  t.equal(other.mayWrite(E), true);
  t.equal(members.members.length, 4);
});

t.test("OG3: a removed member sends no request, although its inviter is still a member", async (t) => {
  const { run, members } = found();
  members.admit(run, E);
  t.equal(run.send(E, { type: "address", address: "" }), "ok");
  members.remove(run, E);
  t.same([run.send(E, { type: "address", address: "" }), run.send(E, registration(E))], ["notMember", "notMember"]);
});

t.test("E14: a member keeps the votes against it when it is out of the set for an epoch", async (t) => {
  const slow = found();
  slow.members.admit(slow.run, E);
  for (const voter of [A, B]) slow.vote(voter, E, true);
  slow.members.change(slow.run, [A, B, C, D]);
  slow.members.change(slow.run, [A, B, C, D, E]);
  t.same([slow.vote(C, E, true), slow.mayWrite(E), slow.vote(D, E, true), slow.mayWrite(E)], ["ok", true, "ok", false]);
});

t.test("E14: a removed newcomer stays out, also when the set grows or it was selected already", async (t) => {
  const { run, members, mayWrite, vote, isAdmitted, voteIn } = found();
  voteIn(E, [A, B, C, D]);
  t.same([isAdmitted(E), vote(E, A, true)], [true, "notSeated"], "it does not vote, and does not raise the quorum");
  for (const voter of [A, B, C]) vote(voter, E, true);
  t.equal(isAdmitted(E), false);
  members.admit(run, F);
  t.equal(isAdmitted(E), false);
  members.change(run, [A, B, C, D, F, E]);
  t.equal(mayWrite(E), false);
});

t.test("E14, OG9: a newcomer's admission ends when its votes have expired, or when it registers again", async (t) => {
  const late = found();
  late.voteIn(E, [A, B, C]);
  late.run.execute([], late.run.genesis.members.voiceMs - 1);
  t.equal(late.isAdmitted(E), true);
  late.run.execute([]);
  t.equal(late.isAdmitted(E), false);

  const { run, isAdmitted, voteIn } = found();
  voteIn(E, [A, B, C]);
  t.same([run.send(E, registration(E)), isAdmitted(E)], ["ok", false]);
});

t.test("E14: a removed member's votes end with it, and the three others can admit a successor", async (t) => {
  const { vote, isAdmitted, voteIn } = found();
  vote(D, C, true);
  for (const voter of [A, B, C]) vote(voter, D, true);
  for (const voter of [A, B]) vote(voter, C, true);
  voteIn(E, [A, B, C]);
  t.same([C, D, E].map(isAdmitted), [true, false, true]);
});

t.test("E14: members vote and count while they are out of the validator set", async (t) => {
  const { run, members, vote, isAdmitted } = found([A, B, C, D, E, F]);
  members.change(run, [A, B, C, D]);
  for (const voter of [A, B, C]) vote(voter, D, true);
  vote(A, E, false);
  t.same([vote(E, D, true), isAdmitted(D), vote(F, D, true), isAdmitted(D)], ["ok", true, "ok", false]);
});

t.test("E14: votes decide as soon as a departure makes them a quorum", async (t) => {
  const { run, members, vote, mayWrite } = found([A, B, C, D, E]);
  for (const voter of [A, B, C]) vote(voter, D, true);
  run.send(E, { type: "leave" });
  t.equal(mayWrite(D), true);
  members.change(run, [A, B, C, D]);
  t.equal(mayWrite(D), false);
});

t.test("E13: a new owner takes the member over without the votes that the former one has cast", async (t) => {
  const { run, call, vote, isAdmitted } = found();
  vote(A, D, true);
  const offer = { type: "owner", owner: F };
  t.same([run.send(A, offer), call(A, "invite", { account: F }), run.send(F, offer)], ["ok", "ok", "ok"]);
  for (const voter of [B, C]) vote(voter, D, true);
  t.same([isAdmitted(D), vote(F, D, true), isAdmitted(D)], [true, "ok", false]);
});

t.test("OG3, OG4: writers and invitations end with the owner that has added them, and the new owner can add them again", async (t) => {
  const { run, call, mayWrite } = found();
  call(A, "addWriter", { account: WRITER, consent: CONSENT });
  call(A, "invite", { account: E });
  const offer = { type: "owner", owner: F };
  t.same([run.send(A, offer), call(A, "invite", { account: F }), mayWrite(WRITER), run.send(F, offer)], ["ok", "ok", true, "ok"]);
  t.same([A, WRITER, F].map(mayWrite), [false, false, true]);
  t.equal(run.send(E, registration(E)), "notMember");
  t.same([call(F, "addWriter", { account: WRITER, consent: CONSENT }), mayWrite(WRITER)], ["ok", true]);
  t.same([call(F, "invite", { account: E }), run.send(E, registration(E))], ["ok", "ok"]);
});

t.test("OG3: from revision 6 a writer can be offered only its own member, and that offer ends an earlier claim", async (t) => {
  for (const revision of [5, 6]) {
    const { run, call } = found(undefined, revisionBeside([], revision));
    const offer = { type: "owner", owner: F };
    const rows = () => run.ledger.query("candidates").all;
    t.same([run.send(B, offer), run.send(A, offer)], ["ok", "memberExists"], "without the key's consent, the first offer stands");
    t.equal(call(A, "addWriter", { account: F, consent: CONSENT }), "ok");
    t.same([run.send(A, offer), run.send(B, offer)], revision === 6 ? ["ok", "memberExists"] : ["memberExists", "ok"]);
    t.same([call(A, "invite", { account: F }), run.send(F, offer)], ["ok", "ok"]);
    const holders = rows().filter(({ owner, offeredTo }) => owner === F || offeredTo === F);
    t.same(
      holders.map(({ id, owner }) => [id, owner]),
      [[revision === 6 ? A : B, F]],
    );
  }
});

t.test("OG5: a member's invitations are limited, and another one can still invite", async (t) => {
  const { call } = found();
  const results = Array.from({ length: INVITATIONS_MAX + 1 }, (_, index) => call(A, "invite", { account: accountAt(10 + index) }));
  t.same(results, [...new Array(INVITATIONS_MAX).fill("ok"), "limitReached"]);
  t.same([call(A, "invite", { account: accountAt(10) }), call(B, "invite", { account: E })], ["ok", "ok"]);
  t.equal(call(B, "invite", { account: "0".repeat(64) }), "badAccount");
});

t.test("OG1: the bank's operations are vetoed", async (t) => {
  const { run } = found();
  const tried = [
    operation("openAccount", { account: E, asset: 1 }),
    operation("registerAsset", { asset: 2 }),
    operation("closeAccount", { account: B, asset: 1 }),
  ];
  t.same(
    tried.map((slot) => run.send(A, [slot])),
    ["vetoed", "vetoed", "vetoed"],
  );
});

t.test("MK90: a ledger that restores a snapshot knows the same members", async (t) => {
  const { run, members } = found();
  members.admit(run, E);
  members.remove(run, A);
  const { genesis, ledger } = run;
  const twin = createLedger({ genesis, chainId: chainIdOf(genesis), modules: [...OWN, ...REVISION], ...members.routines });
  const candidates = ledger.query("candidates");
  t.ok(twin.restore(ledger.snapshot()) && twin.query("candidates").restore(candidates.encode(), candidates.validators));
  t.same(
    [A, E].map((sender) => twin.check(parsed(twin, sender, 99), 0n, "present").ok),
    [false, true],
  );
});

t.test("OG1: the genesis has no money, its file says nothing of any, and no plan founds a consortium", async (t) => {
  const { genesis } = found().run;
  const text = JSON.stringify(genesisToFile(genesis));
  t.notMatch(text, /asset|fee|deposit|balance|bond|fine/i);
  t.equal(chainIdOf(genesisOfJson(genesisFileSchema.parse(JSON.parse(text)), "genesis.json")), chainIdOf(genesis));
  const changes = [
    { members: undefined },
    { parameters: { ...genesis.parameters, feePerOperation: 1 } },
    { balances: [{ account: A, asset: 1, amount: 1n }] },
  ];
  for (const change of changes) t.equal(findGenesisError({ ...genesis, ...change }, STATES), "noConsortium");

  const routines = new TestConsortium([A], OWN).routines;
  const plain = new Run([...REVISION, state], [plannedModuleOf(REVISION[0].api, NO_DEPOSITS)], { addsGas: false, routines });
  const plan = { name: "late", sequence: 1, height: 2, modules: [plannedModuleOf(consortium)] };
  const signatures = [{ publicKey: plain.genesis.validators[0].ed25519PublicKey, signature: CONSENT }];
  t.equal(plain.send(A, planOperations({ plan, signatures })), "ok");
  t.throws(() => plain.execute([]), /only a genesis can make a chain a consortium/);
});
