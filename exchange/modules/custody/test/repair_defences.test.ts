/** A repair beside the deadlines of other modules. Only version 2 below revision 3 vetoes their operations. */

import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { operation } from "../../../../chaos/workload/sending.ts";
import { sha256 } from "../../../../crypto/hashes.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { toHex } from "../../../../types/bytes.ts";
import { atVersion } from "../../../../types/modules/versions.ts";
import { venue } from "../../../types/venue/venue.ts";
import { HiddenFixture, MARGIN_POOL } from "../../hidden/sim/fixture.ts";
import { BTC, idOf as marginIdOf } from "../../margin/sim/fixture.ts";
import { programs } from "../../programs/api.ts";
import { state as programsState } from "../../programs/state/index.ts";
import { rollups } from "../../rollups/api.ts";
import { exitBytes, outboxKey, proveExit } from "../../rollups/crypto/keys.ts";
import { rootOfTree, writeTree } from "../../rollups/crypto/tree.ts";
import { bankCode } from "../../rollups/sim/bank_program.ts";
import { state as rollupsState } from "../../rollups/state/index.ts";
import { custody } from "../api.ts";
import { DOLLAR, FEE_ASSET, idOf } from "../sim/chain.ts";
import { addressNamed, CLAWBACK, SETTINGS, VENUE } from "../sim/fixture.ts";
import { stateOf } from "../sim/reads.ts";
import { state } from "../state/index.ts";
import { encodeEntries } from "../wire/log.ts";
import { parametersOf } from "../wire/parameters.ts";
import { ANN, depositOf, fundedFixture } from "./support.ts";

t.setTimeout(240_000);

const CHAINS = [CLAWBACK, { version: 2, revision: 3 }, { version: 3, revision: 3 }];
const [THIEF, VERIFIER] = ["thief", "verifier"].map(idOf);
const ESCROW = 100_000n * DOLLAR;
const NOTHING = new Uint8Array(0);

/** Ann has put the escrow into a rollup with a period of a minute. Thief and verifier can each afford its bond. */
function openRollup(options) {
  const others = [
    plannedModuleOf(programs, { deposit: 1n, byteDeposit: 1n, cellDeposit: 1n, isOpen: true, deployers: NOTHING }),
    plannedModuleOf(rollups, { bondMin: DOLLAR, periodMsMin: 60_000, recordFee: 1n, gasFee: 1n }),
  ];
  const fixture = fundedFixture({ ...options, states: [programsState, rollupsState], others, isModelled: false });
  const { chain, contract } = fixture;
  const inRollup = (account, name, input) => chain.send(account, slotsOf(rollups, name, { rollup: 1, ...input }));
  for (const account of [THIEF, VERIFIER]) contract.deposit(account, 1_001n * DOLLAR);
  fixture.deposit(ANN, ESCROW);
  const code = bankCode(FEE_ASSET);
  const hash = toHex(sha256(code));
  chain.send(VENUE, slotsOf(programs, "upload", { offset: 0, bytes: code }));
  chain.send(VENUE, slotsOf(programs, "install", { gasPriceMax: 1_000, hash }));
  const terms = { code: hash, bond: 1_000n * DOLLAR, periodMs: 60_000, forceMs: 4_000, fuelPerSecond: 2_000_000 };
  inRollup(VENUE, "create", { ...terms, sequencer: VENUE, fuel: 50_000, input: NOTHING });
  inRollup(ANN, "send", { asset: FEE_ASSET, amount: ESCROW, fuel: 50_000, method: "deposit", input: NOTHING });
  return { fixture, inRollup };
}

for (const options of CHAINS) {
  const isVetoed = options === CLAWBACK;
  const where = `version ${options.version} at revision ${options.revision}`;

  t.test(`CU104, CU106: ${where}: a false deposit of 5 USD ${isVetoed ? "stops" : "does not stop"} the verifier's dispute`, async (t) => {
    const { fixture, inRollup } = openRollup(options);
    const { chain } = fixture;
    fixture.mislead([depositOf(VERIFIER, 5n * DOLLAR)]);
    const tree = writeTree(undefined, outboxKey(0), exitBytes({ to: THIEF, asset: FEE_ASSET, amount: ESCROW }));
    t.equal(inRollup(THIEF, "claim", { batches: 1, root: rootOfTree(tree) }), "ok");
    fixture.beginRepair();
    t.equal(inRollup(VERIFIER, "dispute", { claim: 1, step: 1, root: ANN }), isVetoed ? "vetoed" : "ok");
    const payment = { account: THIEF, asset: FEE_ASSET, amount: 1n };
    t.equal(chain.send(VERIFIER, [operation("transfer", payment)]), options.version === 2 ? "vetoed" : "ok");
    for (let block = 0; block < 31; block++) {
      chain.timeMs += 2_000;
      chain.execute([]);
    }
    fixture.deposit(VERIFIER, 5n * DOLLAR);
    inRollup(THIEF, "confirm", { claim: 1 });
    inRollup(THIEF, "exit", { entry: 0, proof: proveExit(tree, 0) });
    t.equal(chain.balanceOf(THIEF) > ESCROW, isVetoed, "whether the thief has the escrow");
  });

  t.test(`CU104, CU106: ${where}: a repair ${isVetoed ? "publishes" : "publishes no"} hidden positions`, async (t) => {
    const api = atVersion(custody, options.version);
    const settings = { ...SETTINGS, asset: 9, witnesses: [{ account: marginIdOf("erin"), address: addressNamed("erin") }] };
    const others = [{ state: { ...state, api }, parameters: parametersOf(settings) }];
    const fixture = new HiddenFixture({ revision: options.revision, isFollowed: false, others });
    const owner = (name) => fixture.owner(name, MARGIN_POOL);
    for (const name of ["alice", "bob"]) fixture.send(name, ["deposit", owner(name).deposit("cash", 1e9)]);
    fixture.send("bob", ["deal", owner("bob").deal(owner("alice"), { lots: 777, rate: 10 })]);
    const entries = encodeEntries([{ kind: "payment", subject: idOf("forged"), amount: 5n * DOLLAR }]);
    fixture.run([
      ["erin", slotsOf(custody, "report", { ...stateOf(fixture.ledger), entries })],
      ["guardian", slotsOf(venue, "halt", { market: BTC })],
    ]);
    const { count, logHash } = stateOf(fixture.ledger);
    fixture.upgrade(plannedModuleOf(api, parametersOf({ ...settings, repair: { number: 1, count, logHash } })));
    t.hasStrict(stateOf(fixture.ledger), { version: options.version, isUnderRepair: true, unmatched: 5n * DOLLAR });
    for (const price of [9_800, 9_600, 9_400, 9_300]) {
      fixture.second(price);
      for (const name of ["alice", "bob"]) fixture.send(name, ["renew", owner(name).renew(10)]);
    }
    fixture.open();
    const sizes = fixture.pool(MARGIN_POOL).members.flatMap(({ lots }) => lots ?? []);
    t.equal(sizes.length, isVetoed ? 2 : 0);
  });
}
