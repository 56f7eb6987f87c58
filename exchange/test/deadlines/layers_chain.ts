/** One chain with hidden pools, rollups, private transfers, channels, blobs and settlement, on which a period of each has begun. */

import { equal } from "node:assert/strict";
import { slotsOf } from "../../../chaos/modules/slots.ts";
import { sha256, validatorSetContext } from "../../../crypto/hashes.ts";
import { ANYBODY, namespaces } from "../../../modules/namespaces/api.ts";
import { state as namespacesState } from "../../../modules/namespaces/state/index.ts";
import { validatorsOf } from "../../../test/ledger/modules/module_fixture.ts";
import { toHex } from "../../../types/bytes.ts";
import { ZERO_HASH } from "../../../types/ids.ts";
import { blobs } from "../../modules/blobs/api.ts";
import { state as blobsState } from "../../modules/blobs/state/index.ts";
import { blobSigningBytes, encodeCertificate } from "../../modules/blobs/wire/announcement.ts";
import { channels } from "../../modules/channels/api.ts";
import { stateHashOf, stateSigningBytes } from "../../modules/channels/crypto/channel_state.ts";
import { state as channelsState } from "../../modules/channels/state/index.ts";
import { AUCTION_POOL, HiddenFixture, MARGIN_POOL, PARAMETERS, personOf } from "../../modules/hidden/sim/fixture.ts";
import { activeOf, COIN, DOLLAR, idOf, USD } from "../../modules/margin/sim/fixture.ts";
import { programs } from "../../modules/programs/api.ts";
import { state as programsState } from "../../modules/programs/state/index.ts";
import { rollups } from "../../modules/rollups/api.ts";
import { bankCode } from "../../modules/rollups/sim/bank_program.ts";
import { state as rollupsState } from "../../modules/rollups/state/index.ts";
import { settlement } from "../../modules/settlement/api.ts";
import { state as settlementState } from "../../modules/settlement/state/index.ts";
import { validity } from "../../modules/validity/api.ts";
import { tagOf } from "../../modules/validity/crypto/accounts.ts";
import { verifyToken } from "../../modules/validity/sim/tokens.ts";
import { state as validityState } from "../../modules/validity/state/index.ts";

const PERIOD_MS = 30_000;
const NOTHING = new Uint8Array(0);
const SOME_HASH = idOf("some hash");
/** Blobs see four validators, and take their signature as verified. */
const FOUR = validatorSetContext({ epoch: 0, validators: validatorsOf([0, 1, 2, 3]) });
const createBlobs = (context) => blobsState.create({ ...context, validators: () => FOUR, isVerified: () => true });

const LAYERS = [
  { state: programsState, parameters: { deposit: 1n, byteDeposit: 1n, cellDeposit: 1n, isOpen: true, deployers: NOTHING } },
  { state: rollupsState, parameters: { bondMin: 1_000n, periodMsMin: 1, recordFee: 1n, gasFee: 1n } },
  { state: { ...validityState, verifyProof: verifyToken }, parameters: { accountFee: 5n, proofEveryMs: 1, exitMs: PERIOD_MS } },
  { state: channelsState, parameters: { deposit: 1n, periodMsMin: 1 } },
  { state: namespacesState, parameters: { deposit: 0n } },
  { state: { ...blobsState, create: createBlobs }, parameters: { feePerKib: 1n, certifyMs: PERIOD_MS, keepMs: PERIOD_MS } },
  { state: settlementState, parameters: { offerDeposit: 1n, noticeSeconds: 86_400, allowsShortNotice: false } },
];

export function openLayersChain({ revision, beside }) {
  const parameters = { ...PARAMETERS, patienceMs: 20_000 };
  const fixture = new HiddenFixture({ revision, parameters, isFollowed: false, others: [...LAYERS, ...beside] });
  const { chain } = fixture;
  const periods = [
    hiddenPeriods(fixture),
    ...[rollupPeriods, exitPeriod, channelPeriods, blobPeriods, offerPeriod].map((each) => each(chain)),
  ];
  return { chain, periods: Object.assign({}, ...periods) };
}

/** Sends one operation of this module, and returns its result. */
const senderOf = (chain, api, fixed) => (name, operation, input) => chain.send(name, slotsOf(api, operation, { ...fixed, ...input }));

function hiddenPeriods(fixture) {
  const of = (name, pool = MARGIN_POOL) => fixture.owner(name, pool);
  const must = (name, action) => equal(fixture.send(name, action), "ok", action[0]);
  const names = ["alice", "bob", "carol", "dave"];
  for (const pool of [AUCTION_POOL, MARGIN_POOL])
    for (const name of names) must(name, ["deposit", of(name, pool).deposit("cash", 1_000 * DOLLAR)]);
  must("bob", ["deal", of("bob").deal(of("alice"), { lots: 1_000, rate: 20 })]);
  must("dave", ["deal", of("dave").deal(of("carol"), { lots: 1, rate: 10 })]);
  // Carol holds the pool for 13 of its 20 seconds, and an auction closes meanwhile.
  for (let second = 0; second < 11; second++) fixture.second(8_800);
  fixture.open();
  const { number } = fixture.pool(AUCTION_POOL).auction;
  for (const name of names) must(name, ["order", of(name, AUCTION_POOL).order(new Array(16).fill(0))]);
  for (let second = 0; second < 2; second++) fixture.second();
  return {
    "hidden: a band near its edge": () => fixture.send("alice", ["renew", of("alice").renew(50)]) === "ok",
    "hidden: a held pool": () => fixture.pool(MARGIN_POOL).isLive && fixture.send("carol", ["renew", of("carol").renew(50)]) === "ok",
    "hidden: an opening"() {
      fixture.open();
      return fixture.tables.results.get({ pool: AUCTION_POOL, number })?.outcome === "settled";
    },
  };
}

function rollupPeriods(chain) {
  const send = senderOf(chain, rollups, { rollup: 1, asset: USD, amount: 1_000n, fuel: 50_000, method: "deposit", input: NOTHING });
  const code = bankCode(USD);
  const hash = toHex(sha256(code));
  chain.must(["venue", slotsOf(programs, "upload", { offset: 0, bytes: code })]);
  chain.must(["venue", slotsOf(programs, "install", { gasPriceMax: 1_000, hash })]);
  const terms = { code: hash, sequencer: idOf("venue"), bond: 16_000n, periodMs: PERIOD_MS, forceMs: PERIOD_MS, fuelPerSecond: 2_000_000 };
  const post = (name, batch, timeMs = chain.timeMs) => send(name, "batch", { batch, timeMs, inbox: 1, calls: NOTHING });
  const dispute = (name, claim) => send(name, "dispute", { claim, step: 2, root: ZERO_HASH });
  const claim = () => send("bob", "claim", { batches: 2, root: SOME_HASH });
  const codes = [send("venue", "create", terms), send("alice", "send"), post("venue", 1), claim(), claim(), dispute("carol", 2)];
  equal([...codes, send("alice", "send"), send("alice", "send")].join(), new Array(8).fill("ok").join());
  const sequencedMs = chain.timeMs;
  return {
    "rollups: a claim": () => send("bob", "confirm", { claim: 1 }) === "claimPending" && dispute("alice", 1) === "ok",
    "rollups: a move in a dispute": () => send("bob", "bisect", { claim: 2, challenger: idOf("carol"), step: 1, root: SOME_HASH }) === "ok",
    "rollups: a batch's time": () => post("venue", 2, sequencedMs) === "ok",
    "rollups: an inbox entry"() {
      const { batches } = activeOf(chain.ledger, rollups).tables.rollups.get({ rollup: 1 });
      return post("dave", batches) === "notSequencer" && post("venue", batches) === "ok";
    },
  };
}

/** The operator's batch is empty, so it shows only that `settle` gets as far as the module's checks. */
function exitPeriod(chain) {
  const send = senderOf(chain, validity, { rollup: 1 });
  const created = send("venue", "create", { operator: idOf("venue"), asset: COIN, shape: "small" });
  equal([created, send("alice", "open", { tag: tagOf(7n), keyNonce: 0n }), send("alice", "exit")].join(), "ok,ok,ok");
  return {
    "validity: an exit": () =>
      send("alice", "claim", { key: ZERO_HASH }) === "exitTooEarly" &&
      send("venue", "settle", { number: 1, batch: NOTHING }) === "badBatch",
  };
}

function channelPeriods(chain) {
  const send = senderOf(chain, channels, { amount0: 100n, amount1: 100n, net: ZERO_HASH, salt: ZERO_HASH });
  const terms = {
    provider: idOf("bob"),
    clientKey: idOf("alice"),
    providerKey: idOf("bob"),
    asset0: USD,
    asset1: COIN,
    periodMs: PERIOD_MS,
  };
  for (const channel of [1, 2]) equal([send("alice", "channelOpen", terms), send("bob", "channelJoin", { channel })].join(), "ok,ok");
  equal(send("bob", "channelClose", { channel: 1 }), "ok");
  function submit(operation, fields) {
    const state = { ...fields, hash: stateHashOf({ net: ZERO_HASH, salt: ZERO_HASH }), isFinal: false };
    const signatureOf = (name) => personOf(name).sign(stateSigningBytes(chain.ledger.chainId, state));
    return send("alice", operation, { ...state, clientSignature: signatureOf("alice"), providerSignature: signatureOf("bob") });
  }
  const expiryMs = chain.timeMs + PERIOD_MS;
  return {
    "channels: a closing": () =>
      send("bob", "channelSettle", { channel: 1 }) === "notDue" &&
      submit("channelSubmit", { channel: 1, version: 2, expiryMs: 0 }) === "ok",
    "channels: a quote": () => submit("channelSubmitQuote", { channel: 2, version: 1, expiryMs }) === "ok",
  };
}

function blobPeriods(chain) {
  const send = senderOf(chain, blobs, { name: "a", root: ZERO_HASH, size: 1, epoch: 0 });
  const recordOf = (number) => activeOf(chain.ledger, blobs).tables.records.get({ number });
  function certify(number) {
    const message = blobSigningBytes(chain.ledger.chainId, { ...recordOf(number), number });
    const certificate = encodeCertificate({ message, set: FOUR.set, signers: new Uint8Array(16), signature: new Uint8Array(96) });
    return send("alice", "certify", { certificate });
  }
  chain.must(["alice", slotsOf(namespaces, "open", { name: "a", writer: ANYBODY })]);
  equal([send("alice", "announce"), send("alice", "announce"), certify(1)].join(), "ok,ok,ok");
  return {
    "blobs: a certificate": () => recordOf(2) !== undefined && certify(2) === "ok",
    "blobs: the keeping of chunks": () => recordOf(1) !== undefined,
  };
}

function offerPeriod(chain) {
  const send = senderOf(chain, settlement, { giveAsset: COIN, giveAmount: 5n, wantAsset: USD, wantAmount: 7n });
  equal(send("alice", "offer", { taker: idOf("bob"), expiryMs: chain.timeMs + PERIOD_MS }), "ok");
  return { "settlement: an offer": () => send("bob", "accept", { offer: 1 }) === "ok" };
}
