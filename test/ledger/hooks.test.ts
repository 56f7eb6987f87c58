/** How the kernel treats its module list, and what the port answers where a feature is missing. */

import t from "tap";
import { marketGenesis, PARAMETERS } from "../../exchange/modules/markets/test/market_fixture.ts";
import { findGenesisError } from "../../ledger/genesis_state.ts";
import { createLedger, type Ledger } from "../../ledger/ledger.ts";
import type { ModuleHooks } from "../../ledger/modules/hooks.ts";
import type { ModuleState } from "../../ledger/modules/interface.ts";
import { createNullApplication } from "../../ledger/null_application.ts";
import { type AccountId, Height, TimestampMs } from "../../types/ids.ts";
import { DEFAULT_MEMBERS_PARAMETERS } from "../../types/members/members.ts";
import { defineModule } from "../../types/modules/declaration.ts";
import type { LegacyPlacement } from "../../types/modules/legacy.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import { STATES } from "../support/modules.ts";
import { ALICE, BOB, GENESIS_TIME_MS, LedgerFixture, operation, testGenesis, transfer } from "./ledger_fixture.ts";

const fixture = new LedgerFixture({ revision: 0 });
const { genesis, chainId } = fixture;
const slotOf = (kind: number): Operation => ({ ...operation("transfer"), kind });

/** Executes the next block with one transaction, and returns the names of its codes. */
function run(ledger: Ledger, sender: AccountId, operations: readonly Operation[]): readonly string[] {
  const height = Height.next(ledger.height);
  const transactions = [fixture.parse(fixture.payload(sender, operations, { nonce: height }))];
  const [receipt] = ledger.execute({
    height,
    timeMs: TimestampMs.of(GENESIS_TIME_MS + height),
    rules: 2,
    transactions,
    opened: [],
  }).receipts;
  return [receipt?.code ?? -1, ...(receipt?.operationCodes ?? [])].map(ledger.describeCode);
}

/** A module that only a switch activates, and that writes the calls of its hooks to `log`. */
function probe(id: number, log: string[], placement: Partial<LegacyPlacement> = {}, hooks: ModuleHooks = {}): ModuleState {
  const name = `probe${id}`;
  const note = (hook: string) => (): void => void log.push(`${name} ${hook}`);
  const execute = (): number => {
    note("execute")();
    return 0;
  };
  const start = (): ModuleHooks => ({
    beginBlock: note("beginBlock"),
    endBlock: note("endBlock"),
    operations: { execute, spendingOf: () => 0n },
    ...hooks,
  });
  return {
    api: defineModule({ id, name, version: 1, legacy: { operationKinds: [], transactionKinds: [], codes: {}, ...placement } }),
    legacy: {
      isResident: false,
      parametersIn: () => undefined,
      accountsIn: () => ({}),
      open: () => ({ tables: [], activate: note("activate"), start }),
    },
  };
}

const from = (fromHeight: number) => ({ fromHeight, parameters: {} });

t.test("L27: hooks run in list order, also for a module that is activated later; its kind is unknown until then", async (t) => {
  const log: string[] = [];
  const modules = [probe(8, log, { operationKinds: [60] }), probe(9, log)];
  const ledger = createLedger({ genesis, chainId, modules, switches: { probe8: from(2), probe9: from(0) } });
  t.same(run(ledger, ALICE, [slotOf(60)]), ["operationsFailed", "unknownKind"]);
  t.same(log.splice(0), ["probe9 activate", "probe9 beginBlock", "probe9 endBlock"]);
  t.same(run(ledger, ALICE, [slotOf(60), { ...slotOf(60), flags: 2 }]), ["operationsFailed", "ok", "reservedFlag"]);
  t.same(log, ["probe8 activate", "probe8 beginBlock", "probe9 beginBlock", "probe8 execute", "probe8 endBlock", "probe9 endBlock"]);
});

t.test("L27: a module's reserved account cannot send from the module's first height on", async (t) => {
  const modules = [probe(8, [], {}, { reservedAccount: ALICE })];
  const ledger = createLedger({ genesis, chainId, modules, switches: { probe8: from(2) } });
  t.same(run(ledger, ALICE, [transfer(BOB, 1n)]), ["ok", "ok"]);
  t.same(run(ledger, ALICE, [transfer(BOB, 1n)]), ["unknownSender"]);
});

t.test("L27: a list in which a kind or a result code has two owners is refused", async (t) => {
  const switches = { probe8: from(0), probe9: from(0) };
  const create = (...modules: ModuleState[]) => createLedger({ genesis, chainId, modules, switches });
  t.throws(() => create(probe(8, [], { operationKinds: [60] }), probe(9, [], { operationKinds: [60] })), /a kind belongs to one module/);
  t.throws(() => create(probe(8, [], { operationKinds: [4] })), /the kernel's own kinds/);
  t.throws(() => create(probe(8, [], { transactionKinds: [1] })), /the kernel's own kinds/);
  t.throws(() => create(probe(8, [], { codes: { other: 16 } })), /a result code has one meaning/);
});

t.test("L28: modules that are never active change no root and no snapshot; without them their kinds are unknown", async (t) => {
  const [bare, full] = [[], STATES].map((modules) => createLedger({ genesis, chainId, modules })) as [Ledger, Ledger];
  const operations = [transfer(BOB, 1n), slotOf(7), slotOf(32)];
  t.same(run(bare, ALICE, operations), ["operationsFailed", "ok", "unknownKind", "unknownKind"]);
  t.same(run(full, ALICE, operations), ["operationsFailed", "ok", "buildersOff", "unknownKind"]);
  t.equal(bare.root, full.root);
  t.ok(bare.restore(full.snapshot()) && full.restore(bare.snapshot()));
});

t.test("L28: a genesis that activates a module which is not in the list is refused, and so is a second activation", async (t) => {
  const needing = {
    markets: marketGenesis(),
    members: { ...genesis, members: DEFAULT_MEMBERS_PARAMETERS },
    builders: testGenesis({ builderBondMin: 1n }),
  };
  for (const [name, each] of Object.entries(needing)) {
    const others = STATES.filter(({ api }) => api.name !== name);
    t.same([findGenesisError(each, STATES), findGenesisError(each, others)], [undefined, "moduleMissing"], name);
  }
  const switches = { markets: { fromHeight: 5, parameters: PARAMETERS } };
  t.throws(() => createLedger({ genesis: needing.markets, chainId, modules: STATES, switches }), /has no switch/);
});

t.test("L29: query: an application without fees, bidders or candidates gives empty answers", async (t) => {
  const transaction = fixture.parse(fixture.payload(ALICE, [transfer(BOB, 5n)]));
  const nothing = createNullApplication({ chainId });
  t.same([nothing.query("fees", transaction), nothing.query("spending", transaction)], [{ fee: 0n, offered: 0n }, 0n]);
  t.equal(fixture.ledger.query("spending", transaction), 5n);
  for (const application of [nothing, fixture.ledger]) {
    const { activation, all, convictions, epochDigest } = application.query("candidates");
    t.strictSame([activation, all, convictions, epochDigest], [undefined, [], [], undefined]);
    t.equal(application.query("bidder", ALICE), undefined);
  }
});

t.test("L29: spending adds up transfers of every size in the fee asset, and no others", async (t) => {
  const amounts = [1n, 2n ** 32n - 1n, 2n ** 32n - 1n, 2n ** 32n, 2n ** 64n + 1n, 2n ** 96n + 2n, 2n ** 128n - 1n];
  const operations = [
    ...amounts.map((amount) => transfer(BOB, amount)),
    transfer(BOB, 7n, { asset: 9 }),
    operation("void", { amount: 5n }),
  ];
  const sum = amounts.reduce((total, amount) => total + amount);
  t.equal(fixture.ledger.query("spending", fixture.parse(fixture.payload(ALICE, operations))), sum);
});
