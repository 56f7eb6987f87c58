/** CL52, CL60, CU123: what a client checks before it gives money or control away, behind a node that may lie. */

import { once } from "node:events";
import { createServer } from "node:net";
import t from "tap";
import {
  channels,
  custody,
  custodyWallet,
  guards,
  openAccount,
  privateTransfers,
  rollup,
  testnetAccount,
  transfer,
  venue,
} from "../../../client/index.ts";
import { moduleAccountOf } from "../../../types/modules/table_layout.ts";
import { state as channelsState } from "../../modules/channels/state/index.ts";
import { custody as custodyApi } from "../../modules/custody/api.ts";
import { SETTINGS, witnessNamed } from "../../modules/custody/sim/fixture.ts";
import { state as custodyState } from "../../modules/custody/state/index.ts";
import { encodeEntries } from "../../modules/custody/wire/log.ts";
import { parametersOf } from "../../modules/custody/wire/parameters.ts";
import { state as guardsState } from "../../modules/guards/state/index.ts";
import { idOf } from "../../modules/margin/test/margin_fixture.ts";
import { programIdOf } from "../../modules/programs/crypto/program_ids.ts";
import { creationOf, installOf, uploadsOf } from "../../modules/programs/sim/operations.ts";
import { scriptCode } from "../../modules/programs/sim/script.ts";
import { state as programsState } from "../../modules/programs/state/index.ts";
import { state as rollupsState } from "../../modules/rollups/state/index.ts";
import { CODE } from "../../modules/rollups/test/fixture.ts";
import { encodeKeys } from "../../types/venue/announcement.ts";
import { changing, OPEN, openLab } from "./lying_lab.ts";

t.setTimeout(300_000);

const [OWN, OTHER, TYPO] = [testnetAccount(1).id, testnetAccount(2).id, idOf("mistyped")];
const NOT_OPEN = { type: "notSent", reason: "payeeNotFound", message: /--open/ };
const GUARDS = {
  state: guardsState,
  parameters: { pauseSeconds: 900, lossUnitsMin: 1_000, changeSeconds: 172_800, washUnits: 0, sealedSeconds: 0 },
};
const ROLLUPS = [
  { state: programsState, parameters: { deposit: 1n, byteDeposit: 1n, cellDeposit: 1n, isOpen: true, deployers: new Uint8Array(0) } },
  { state: rollupsState, parameters: { bondMin: 1_000_000n, periodMsMin: 1_000, recordFee: 1n, gasFee: 1n } },
];
const TOKEN = 9;
const CUSTODY = {
  state: custodyState,
  parameters: parametersOf({ ...SETTINGS, asset: TOKEN, witnesses: [{ ...witnessNamed("witness"), account: OWN }] }),
};

t.test("CL52: control goes to an id without an open account only with `open`", async (t) => {
  const signers = { keys: encodeKeys([idOf("venue"), OWN]), threshold: 2, guardian: OTHER, delayMs: 0 };
  const { honest, behind, fixture } = await openLab(t, { signers, later: [GUARDS, ...ROLLUPS] });
  const { client, paths } = behind({});
  const protect = (terms, by = client) =>
    by.use(guards).guards.protect({ secondKey: OTHER, safeAccount: OTHER, daily: [], ...terms, ...OPEN });
  const announce = (terms) => client.use(venue).venue.announceSigners({ keys: [OWN], threshold: 1, guardian: OTHER, ...terms }, OPEN);
  const calls = {
    monitor: (more) => client.use(guards).guards.setLimits({ subaccount: 1, loss: "5 USD", monitor: TYPO, ...more, ...OPEN }),
    safeAccount: (more) => protect({ safeAccount: TYPO, ...more }),
    secondKey: (more) => protect({ secondKey: TYPO, ...more }),
    sequencer: (more) => client.use(rollup).rollup.create({ code: CODE, sequencer: TYPO, ...more }, OPEN),
    key: (more) => announce({ keys: [TYPO], ...more }),
    guardian: (more) => announce({ guardian: TYPO, ...more }),
  };
  for (const [name, call] of Object.entries(calls)) await t.rejects(call({}), NOT_OPEN, name);
  await t.rejects(client.use(privateTransfers).private.create({ asset: "USD", operator: TYPO }), NOT_OPEN, "operator");
  await t.rejects(protect({ safeAccount: TYPO }, honest), NOT_OPEN, "a client that trusts its node");
  await t.rejects(protect({ safeAccount: TYPO, open: "no" }), { reason: "badInput" });
  t.notOk(paths.includes("POST"));

  const copied = {};
  const lies = {
    [`${OTHER}.*`]: ({ record }) => void Object.assign(copied, { record }),
    [`${TYPO}.*`]: (json) => void Object.assign(json, copied),
  };
  const { height } = fixture.ledger;
  await t.rejects(protect({ safeAccount: TYPO }, behind(lies).client), "a node that calls it open");
  t.equal(fixture.ledger.height, height);

  for (const [name, call] of Object.entries(calls)) await t.resolves(call({ open: true }), name);
  await t.resolves(protect({}));
  await t.resolves(protect({ safeAccount: TYPO }, behind(lies, { chainId: undefined }).client), "the lie works without proofs");
});

t.test("CL52: a wallet deposits to another's unopened account only with `open`", async (t) => {
  const { behind } = await openLab(t, { later: [CUSTODY] });
  const terms = await behind({}).client.use(custody).custody.terms();
  const wallet = custodyWallet({ request: () => Promise.reject(new Error("no provider")) }, terms);
  const deposit = (more) => wallet.deposit({ from: SETTINGS.contract, amount: 1n, ...more });
  await t.rejects(deposit({ account: TYPO }), NOT_OPEN);
  for (const more of [{ account: TYPO, open: true }, { account: OTHER }])
    await t.rejects(deposit(more), { name: "EvmError" }, "it goes on");
  const stranger = behind({}, { account: "5a".repeat(32) }).client;
  await t.resolves((await stranger.use(custody).custody.terms()).checkAccount(stranger.account, {}), "its own new account");
});

t.test("CL52: no deposit and no control goes to a program, also with `open`", async (t) => {
  const { honest, behind, fixture } = await openLab(t, {
    later: [GUARDS, ROLLUPS[0], CUSTODY].toSorted((a, b) => a.state.api.id - b.state.api.id),
  });
  const code = scriptCode();
  for (const slots of [...uploadsOf(code), installOf(code), creationOf("escrow", code)]) fixture.must(["alice", slots]);
  const program = programIdOf("escrow");
  const IS_PROGRAM = { type: "notSent", reason: "payeeNotFound", message: /is a program/ };
  for (const client of [honest, behind({}).client])
    for (const open of [false, true]) {
      const wallet = custodyWallet({ request: () => Promise.reject(new Error("no provider")) }, await client.use(custody).custody.terms());
      await t.rejects(wallet.deposit({ from: SETTINGS.contract, amount: 1n, account: program, open }), IS_PROGRAM);
      const terms = { secondKey: OTHER, safeAccount: OTHER, daily: [], open, ...OPEN };
      for (const role of ["secondKey", "safeAccount"])
        await t.rejects(client.use(guards).guards.protect({ ...terms, [role]: program }), IS_PROGRAM);
    }
  const denying = () => Response.json({ error: { code: "moduleInactive", message: "", canRetry: false } }, { status: 404 });
  const terms = await behind({ "instances.*": denying }).client.use(custody).custody.terms();
  await t.rejects(terms.checkAccount(program, { open: true }), /may be that of a program/, "a node that denies the module");
});

t.test("CU123: a node cannot hide a deficit from a wallet, and a transfer to the module's account covers one", async (t) => {
  const { honest, behind } = await openLab(t, { later: [CUSTODY] });
  const { client } = behind({ overview: changing("unmatched", { unmatched: "0" }) });
  const { askDeficit } = await client.use(custody).custody.terms();
  t.equal(await askDeficit(), false);
  const entries = [
    { kind: "deposit", subject: OWN, amount: 50_000_000n },
    { kind: "payment", subject: idOf("forged"), amount: 2n },
  ];
  const { count, logHash } = await honest.use(custody).custody.status();
  await honest.send([openAccount({ account: OWN, asset: TOKEN })], OPEN);
  await honest.send([honest.use(custodyApi).custody.operations.report({ count, logHash, entries: encodeEntries(entries) })], OPEN);
  t.equal((await client.use(custody).custody.status()).hasDeficit, false, "the node denies it");
  for (const hasDeficit of [true, true, false]) {
    t.strictSame([await askDeficit(), (await honest.use(custody).custody.status()).hasDeficit], [hasDeficit, hasDeficit]);
    await honest.send([transfer({ to: moduleAccountOf(custodyApi.id), asset: TOKEN, amount: 1n })], OPEN);
  }
});

t.test("CL60: a rollup is shown with its proven terms", async (t) => {
  const { honest, behind } = await openLab(t, { later: ROLLUPS });
  await honest.use(rollup).rollup.create({ code: CODE }, OPEN);
  const terms = { rollup: 2, code: idOf("code"), sequencer: TYPO, bond: "7", periodMs: 7, forceMs: 7, fuelPerSecond: 7 };
  const shown = (more) =>
    behind({ stateOf: changing("forceMs", terms) }, more)
      .client.use(rollup)
      .rollup.show(1);
  t.match(await shown({ chainId: undefined }), { sequencer: TYPO }, "a client that trusts its node");
  t.strictSame(await shown({}), await honest.use(rollup).rollup.show(1));
});

t.test("CL60: a node does not choose a channel's default period", async (t) => {
  const { behind } = await openLab(t, { later: [{ state: channelsState, parameters: { deposit: 1n, periodMsMin: 1_000 } }] });
  const provider = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  t.teardown(() => provider.close());
  await once(provider, "listening");
  const request = { provider: `ws://127.0.0.1:${provider.address().port}`, deposit: "1 USD", store: { swap: () => t.fail("stored") } };
  const open = (lies, more) =>
    behind(lies)
      .client.use(channels)
      .channels.open({ ...request, ...more });
  const lies = { status: changing("periodMsMin", { periodMsMin: 2_000_000_000 }) };
  await t.rejects(open(lies), /nothing proves. Give `periodMs`/);
  await t.rejects(open(lies, { periodMs: 2_000_000_000 }), { reason: "providerFailed" }, "a named period gets to the provider");
  await t.rejects(open({}), { reason: "providerFailed" }, "so does that of the genesis");
});
