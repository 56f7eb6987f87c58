/** E16: a successor chain with every module. A node that began with the inherited state and one that loaded a snapshot must stay equal,
 *  or the chain forks at the first restart. A fact that the ledger keeps in two places shows here. */

import t from "tap";
import { withChosen } from "../../chaos/modules/choice.ts";
import { declaredOf, statesOf } from "../../chaos/modules/declared.ts";
import { createOperationDrawer } from "../../chaos/modules/random_operations.ts";
import { slotsOf } from "../../chaos/modules/slots.ts";
import { scenario } from "../../chaos/scenario/build.ts";
import { createStream } from "../../chaos/trace/streams.ts";
import { FEE_ASSET, SECOND_ASSET } from "../../chaos/workload/genesis.ts";
import { chainIdOf, sha256 } from "../../crypto/hashes.ts";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import { channels } from "../../exchange/modules/channels/api.ts";
import { programs } from "../../exchange/modules/programs/api.ts";
import { rollups } from "../../exchange/modules/rollups/api.ts";
import { bankCode } from "../../exchange/modules/rollups/sim/bank_program.ts";
import { statements } from "../../exchange/modules/statements/api.ts";
import { validity } from "../../exchange/modules/validity/api.ts";
import { venue } from "../../exchange/modules/venue/api.ts";
import { encodeKeys } from "../../exchange/types/venue/announcement.ts";
import { createLedger } from "../../ledger/ledger.ts";
import { namespaces } from "../../modules/namespaces/api.ts";
import { toHex } from "../../types/bytes.ts";
import { encodeMarketOperation } from "../../types/markets/market_operation.ts";
import { buildTransaction } from "../../types/transactions/transaction.ts";
import { MODULES } from "../support/modules.ts";
import { createFixture, modules } from "../support/simulator.ts";

const BLOCKS = 12;
// A consortium has no money, which the others need.
const declared = declaredOf(modules)
  .filter(({ state }) => state.api.name !== "consortium")
  .filter(({ state }) => MODULES.findLast(({ api }) => api.id === state.api.id)?.api === state.api);
const plan = withChosen(scenario("everything", { seed: 3, builders: [{}] }).build(), {
  modules,
  chosen: declared.map(({ state }) => state.api.name),
});
const fixture = createFixture(plan, "fast");
const funded = fixture.genesis.balances.filter(({ asset }) => asset === SECOND_ASSET).map(({ account }) => account);
const senders = funded.slice(0, 4);
const operator = funded[4];
const nonces = new Map();
const stream = createStream(1, "successor");
const clock = { height: 0, timeMs: fixture.genesis.timeMs };
const drawer = createOperationDrawer({ stream, accounts: senders, now: () => clock });

/** `seen` gets the chain id that each module's handlers were last built with. */
function open(genesis, { inherited = undefined, seen = new Map() } = {}) {
  const watched = (state) => (context) => {
    seen.set(state.api.name, context.chainId);
    return state.create(context);
  };
  const states = statesOf(plan, modules, undefined).map((state) => (state.create ? { ...state, create: watched(state) } : state));
  const backends = { bls: fixture.bls, verifyEd25519: fixture.ed25519.verify };
  return createLedger({ genesis, chainId: chainIdOf(genesis), modules: states, backends, readInheritance: () => inherited });
}

function blockOf(ledger, sendings) {
  const transactions = sendings.map(([sender, operations]) => {
    nonces.set(sender, (nonces.get(sender) ?? -1) + 1);
    const payload = { chainId: ledger.chainId, sender, nonce: nonces.get(sender), expiryHeight: 1_000, feeMax: 10n ** 9n, operations };
    return ledger.parse(buildTransaction({ payload, sign: () => new Uint8Array(64) })).transaction;
  });
  Object.assign(clock, { height: ledger.height + 1, timeMs: clock.timeMs + 500 });
  return { ...clock, rules: 2, transactions, opened: [] };
}

/** A drawn call of each operation of each module. The first sender makes only the chosen calls, which a drawn one could preempt. */
const sampleAll = () =>
  declared.flatMap(({ state: { api } }) =>
    Object.keys(api.operations).map(() => {
      const sender = stream.pick(senders.slice(1));
      return [sender, drawer.operation(api, sender)];
    }),
  );

const keys = { clientKey: "01".repeat(32), providerKey: "02".repeat(32) };
const terms = { provider: senders[1], ...keys, asset0: FEE_ASSET, asset1: FEE_ASSET, periodMs: 3_600_000, amount0: 1n, amount1: 0n };

/** A channel's record has the chain id, and the movements of a watched account have heights. */
const succeeding = (height) => [
  ...(height === 0 ? slotsOf(statements, "watch", { asset: FEE_ASSET }) : []),
  ...slotsOf(channels, "channelOpen", terms),
  ...slotsOf(namespaces, "open", { name: `log-${height}`, writer: senders[0] }),
];

const code = bankCode(FEE_ASSET);
const hash = toHex(sha256(code));
const rollup = { code: hash, sequencer: operator, bond: 1_600n, periodMs: 3_600_000, forceMs: 4_000, fuelPerSecond: 2_000_000 };

/** Both kinds of rollup store the chain id. */
const OPERATOR_CALLS = [
  [...slotsOf(programs, "upload", { offset: 0, bytes: code }), ...slotsOf(programs, "install", { gasPriceMax: 1_024, hash })],
  slotsOf(rollups, "create", { ...rollup, fuel: 50_000, input: new Uint8Array() }),
  slotsOf(validity, "create", { operator, asset: SECOND_ASSET, shape: "small" }),
];

/** The operator alone approves for the venue, and anybody may install code. */
const entries = [
  plannedModuleOf(venue, { keys: encodeKeys([operator]), threshold: 1, guardian: operator, delayMs: 0 }),
  plannedModuleOf(programs, { deposit: 100n, byteDeposit: 1n, cellDeposit: 7n, isOpen: true, deployers: new Uint8Array() }),
];
const planned = fixture.genesis.plan.modules.map((each) => entries.find(({ id }) => id === each.id) ?? each);
const old = open({ ...fixture.genesis, plan: { ...fixture.genesis.plan, modules: planned } });
const opening = [
  { type: "subaccountOpen", subaccount: 0 },
  { type: "cancelAfter", subaccount: 0, height: BLOCKS + 5 },
].map(encodeMarketOperation);
old.execute(
  blockOf(
    old,
    senders.map((sender) => [sender, opening]),
  ),
);
while (old.height < BLOCKS) old.execute(blockOf(old, sampleAll()));
const inherited = old.snapshot();
const origin = { chainId: old.chainId, height: inherited.height, stateRoot: inherited.root };
const genesis = { ...fixture.genesis, timeMs: clock.timeMs, balances: [], listings: undefined, plan: undefined, origin };

t.test("E16: every module of a successor chain sees the new chain id", async (t) => {
  const seen = new Map();
  const { chainId } = open(genesis, { inherited, seen });
  t.strictSame(seen, new Map(declared.map(({ state }) => [state.api.name, chainId])));
});

t.test("E16: a successor with every module equals its restored twins after new operations", async (t) => {
  const heir = open(genesis, { inherited });
  const twins = [];
  const sampledCodes = [];
  while (heir.height < BLOCKS) {
    if (heir.height % 4 === 0) {
      twins.push(open(genesis, { inherited }));
      t.ok(twins.at(-1).restore(heir.snapshot()), `the snapshot of height ${heir.height}`);
    }
    const own = heir.height === 1 ? OPERATOR_CALLS.map((operations) => [operator, operations]) : [];
    const chosen = [[senders[0], succeeding(heir.height)], ...own];
    // The gas of the drawn calls reserves so much of a block that installing code would not fit (GW10).
    const block = blockOf(heir, [...chosen, ...(own.length > 0 ? [] : sampleAll())]);
    const { stateRoot, receipts } = heir.execute(block);
    const results = receipts.map(({ code }) => code);
    t.strictSame(new Set(results.slice(0, chosen.length)), new Set([0]), "the chosen operations succeed");
    sampledCodes.push(...results.slice(chosen.length));
    t.strictSame(new Set(twins.map((twin) => twin.execute(block).stateRoot)), new Set([stateRoot]), `height ${heir.height}`);
  }
  t.ok(sampledCodes.includes(0), "drawn operations succeed too");
});
