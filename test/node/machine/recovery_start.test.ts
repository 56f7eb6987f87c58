/** What an operator reads when a store does not fit what the node was told about its chain. */

import t from "tap";
import { hashHeader } from "../../../crypto/hashes.ts";
import { LedgerServer } from "../../../engine/replica/ledger/server.ts";
import { MarketFixture, marketGenesis, PARAMETERS } from "../../../exchange/modules/markets/test/market_fixture.ts";
import type { Ledger } from "../../../ledger/ledger.ts";
import { OPEN_GATE } from "../../../node/machine/module_gate.ts";
import { recoverFromStore, replayingWith } from "../../../node/machine/recovery_start.ts";
import { openFileStore } from "../../../storage/file_store.ts";
import type { Store } from "../../../storage/interface.ts";
import { Height, type StateRoot } from "../../../types/ids.ts";
import { createFolder } from "../../applications/folder.ts";
import { blockOf, EMPTY, finalityOf } from "../../storage/fixtures.ts";

const HEIGHTS = 6;
const genesis = marketGenesis(null);
const SWITCH = { fromHeight: 4, parameters: PARAMETERS };
const RIGHT = { genesis, marketsSwitch: SWITCH };
const WRONG = {
  "no markets": { genesis },
  "other markets": { genesis, marketsSwitch: { ...SWITCH, parameters: { ...PARAMETERS, bandPpm: 7 } } },
  "markets too early": { genesis, marketsSwitch: { ...SWITCH, fromHeight: 3 } },
};
const IDENTITY = { chainId: new MarketFixture({ revision: 0, ...RIGHT }).ledger.chainId, validatorKey: "aa".repeat(32) };

const NO_HISTORIES = createFolder(t).path;

type Configuration = ConstructorParameters<typeof MarketFixture>[0];

t.test("X8: recoverFromStore: a configuration without the chain's markets is named before anybody gives up the store", async (t) => {
  const fixture = new MarketFixture({ revision: 0, genesis, marketsSwitch: { fromHeight: 2, parameters: PARAMETERS } });
  for (let height = 1; height <= 3; height++) fixture.run({});
  const snapshot = { ...fixture.ledger.snapshot(), keygen: new Uint8Array() };
  const store = { recovered: { repairs: [], records: [], pendingBlocks: [], finalHead: undefined, snapshot } };
  const recovery = recover(store as unknown as Store, new MarketFixture({ revision: 0, genesis }).ledger);
  await t.rejects(recovery, { code: "safety", message: /height 3 .*"markets" in the configuration.*only then restore/ });
});

for (const [name, wrong] of Object.entries(WRONG)) {
  t.test(
    `X8: recoverFromStore: a validator had ${name} at the switch, starts with the right ones, has the results of the rest`,
    async (t) => {
      const directory = t.testdir({});
      let store = await storeOf(directory, { configuration: wrong, certifiedHeight: 2 });
      const roots = rootsOf(RIGHT);
      t.notSame(recorded(store), roots);
      for (const snapshotHeight of [5, 2]) {
        t.equal(store.recovered.snapshot?.height, snapshotHeight);
        const { ledger } = new MarketFixture({ revision: 0, ...RIGHT });
        await recover(store, ledger);
        t.equal(ledger.root, roots.at(-1));
        t.same(recorded(store), roots);
        await store.close();
        store = await openFileStore({ directory, identity: IDENTITY });
      }
      await store.close();
    },
  );
}

t.test("X8: recoverFromStore: a certified result comes out otherwise, is refused and stays", async (t) => {
  const store = await storeOf(t.testdir({}), { configuration: RIGHT, certifiedHeight: 4 });
  await t.rejects(recover(store, new MarketFixture({ revision: 0, ...WRONG["no markets"] }).ledger), {
    code: "safety",
    message: /block 4 again gives another state root .*"markets" in the configuration/,
  });
  t.same(recorded(store), rootsOf(RIGHT));
  await store.close();
});

/** Of a validator that executed empty blocks with this configuration. */
async function storeOf(
  directory: string,
  { configuration, certifiedHeight }: { readonly configuration: Configuration; readonly certifiedHeight: number },
): Promise<Store> {
  const store = await openFileStore({ directory, identity: IDENTITY });
  const fixture = new MarketFixture({ revision: 0, ...configuration });
  const roots = rootsOf(configuration);
  for (let number = 1; number <= HEIGHTS; number++) {
    const { height, timeMs } = fixture.block({});
    const plain = blockOf(number, { count: 0 });
    const executedHeight = Height.of(Math.min(number - 1, certifiedHeight));
    const executedRoot = roots[executedHeight - 1] ?? plain.header.executedRoot;
    const block = { ...plain, header: { ...plain.header, timeMs, executedHeight, executedRoot } };
    const blockHash = hashHeader(block.header);
    const { stateRoot } = fixture.ledger.execute({ height, timeMs, rules: 1, transactions: [], opened: [] });
    const operation = { height, blockHash, stateRoot, receipts: [], bundleReceipts: [], openings: [] };
    await store.save({
      ...EMPTY,
      blocks: [{ blockHash, block }],
      finality: [{ ...finalityOf(number), blockHash }],
      operations: [operation],
    });
    if (number === 2 || number === 5) await store.saveSnapshot({ ...fixture.ledger.snapshot(), keygen: new Uint8Array() });
  }
  await store.close();
  return openFileStore({ directory, identity: IDENTITY });
}

function rootsOf(configuration: Configuration): readonly StateRoot[] {
  const fixture = new MarketFixture({ revision: 0, ...configuration });
  return Array.from({ length: HEIGHTS }, () => fixture.run({}).result.stateRoot);
}

const recorded = (store: Store): readonly (StateRoot | undefined)[] =>
  Array.from({ length: HEIGHTS }, (_, index) => store.operation(Height.of(index + 1))?.stateRoot);

function recover(store: Store, application: Ledger): ReturnType<typeof recoverFromStore> {
  return recoverFromStore({
    ask: replayingWith(new LedgerServer(application), OPEN_GATE),
    store,
    application,
    sealing: undefined,
    verifyEd25519: () => true,
    validators: { epoch: genesis.epoch, validators: genesis.validators },
    chainId: application.chainId,
    genesisTimeMs: genesis.timeMs,
    genesisRules: 1,
    commonHeightsApart: 4_096,
    directory: NO_HISTORIES,
    modules: [],
    log: { warn: () => undefined, info: () => undefined } as unknown as Parameters<typeof recoverFromStore>[0]["log"],
  });
}
