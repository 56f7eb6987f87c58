/** Fuzz targets for declared modules: the slots and arguments that users send, and the manifests, pages and proofs that nodes send. */

import { isDeepStrictEqual } from "node:util";
import { verifyTableProof } from "../../crypto/table_proof.ts";
import { EntryStore } from "../../ledger/modules/entry_store.ts";
import { LayoutWords } from "../../ledger/modules/layout_words.ts";
import { MANIFEST_CODECS } from "../../ledger/snapshot.ts";
import { HashBatch } from "../../ledger/tables/hash_batch.ts";
import { wasmPairHasher } from "../../ledger/tables/pair_hasher_wasm.ts";
import { RECORD_BYTES } from "../../ledger/tables/record_layout.ts";
import { PAGE_RECORDS } from "../../ledger/tables/record_table.ts";
import { UndoLog } from "../../ledger/tables/undo_log.ts";
import { upgradeRecordCodec } from "../../ledger/upgrades/upgrade_record.ts";
import { assert } from "../../types/assert.ts";
import { bytesEqual, concatBytes } from "../../types/bytes.ts";
import { createLayout } from "../../types/modules/layout.ts";
import { decodeLongOperation, encodeLongOperation } from "../../types/modules/long_operation.ts";
import { planOperations } from "../../types/modules/upgrade_plan.ts";
import { t } from "../../types/schema/index.ts";
import { bytesOfChunk } from "../../types/sync/chunk.ts";
import { OPERATION_BYTES, type Operation, operationFromSsz, operationToSsz, operationType } from "../../types/transactions/transaction.ts";
import { plans, signedPlans } from "../conformance/module_samples.ts";
import { BOB } from "../ledger/ledger_fixture.ts";
import { call, erase, ModuleFixture, notes, write } from "../ledger/modules/module_fixture.ts";
import { binaryTarget, type Target } from "./target.ts";
import { codecCheck } from "./wire_targets.ts";

export function moduleTargets(): readonly Target[] {
  const fixture = ModuleFixture.withNotes({}, 0);
  fixture.send([...[30, 10, 20, 40].flatMap((number) => write(number)), ...erase(20), ...erase(40)]);
  const snapshot = fixture.ledger.snapshot();
  const records = [
    { sequence: 4, pending: plans[1], last: { plan: plans[0], isApplied: true } },
    { sequence: 0, pending: undefined, last: undefined },
  ];
  const checkManifest = (manifest: Uint8Array): boolean => {
    codecCheck(MANIFEST_CODECS[2])(manifest);
    const isPlanned = fixture.ledger.planOf(manifest, snapshot.root) !== undefined;
    assert(isPlanned === bytesEqual(manifest, snapshot.manifest), "a state has one manifest");
    return isPlanned;
  };
  return [
    binaryTarget("modules/manifest", [snapshot.manifest], checkManifest),
    binaryTarget("modules/upgrade-record", records.map(upgradeRecordCodec.encode), codecCheck(upgradeRecordCodec)),
    binaryTarget("modules/table-page", [bytesOfChunk(snapshot.chunks.at(-2)).slice()], checkPage),
    proofTarget(fixture),
    slotsTarget(fixture),
    argumentsTarget(),
  ];
}

/** A table that passes `rebuild` can be changed without tripping an assertion. */
function checkPage(page: Uint8Array): boolean {
  const count = Math.floor(page.length / RECORD_BYTES);
  if (count === 0 || count > PAGE_RECORDS) return false;
  const store = new EntryStore(notes.tables.pages, { batch: BATCH, undo: new UndoLog(), seed: new Uint8Array(32) });
  store.table.load([page.subarray(0, count * RECORD_BYTES)], count);
  if (!store.rebuild()) return false;
  if (store.find(Uint32Array.of(25)) === 0) store.add(Uint32Array.of(25));
  for (let left = store.count; left > 0; left--) store.remove(store.next(0));
  assert(store.next(0) === 0, "the order of keys holds every entry");
  return true;
}

const BATCH = new HashBatch(wasmPairHasher);

function proofTarget(fixture: ModuleFixture): Target {
  const { root, modules } = fixture.ledger.query("frozenState");
  const samples = [5, 10, 20, 50].map((number) => {
    const { value, proof: bytes } = modules.prove("notes", "pages", { number });
    const check = (proof: Uint8Array): boolean => {
      const outcome = verifyTableProof({ root, api: notes, table: notes.tables.pages, key: { number }, proof });
      assert(!outcome.ok || isDeepStrictEqual(outcome.value, value), "a proof that passes shows the true value");
      return outcome.ok;
    };
    return { bytes, check };
  });
  return { name: "modules/table-proof", isText: false, cases: 100, samples };
}

const bytesOfSlots = (slots: readonly Operation[]): Uint8Array =>
  concatBytes(slots.map((slot) => operationType.serialize(operationToSsz(slot))));

/** Any slots are executed without a throw, and a run that decodes has one encoding. */
function slotsTarget(fixture: ModuleFixture): Target {
  const samples = [write(7), erase(10), call(notes, "refund", { to: BOB, amount: 1n }), planOperations(signedPlans[0])].map(bytesOfSlots);
  return binaryTarget("modules/slots", samples, (bytes) => {
    const slots = Array.from({ length: Math.min(64, Math.floor(bytes.length / OPERATION_BYTES)) }, (_, index) => {
      // A transaction whose reference is beyond 2^53 does not parse.
      const slot = Uint8Array.from(bytes.subarray(index * OPERATION_BYTES, (index + 1) * OPERATION_BYTES)).fill(0, OPERATION_BYTES - 2);
      return operationFromSsz(operationType.deserialize(slot));
    });
    if (slots.length === 0) return false;
    const groups = [{ transactions: [fixture.transaction(slots, BOB, 0)], isAllOrNone: false }];
    const [{ result }] = fixture.ledger.query("dryRun", { ...fixture.block(), payee: BOB, groups });
    assert(result.receipts[0].operationCodes.length === slots.length, "each slot has a result");
    const long = decodeLongOperation(slots);
    const unlinked = slots.map((slot) => ({ ...slot, flags: 0 }));
    assert(long === undefined || isDeepStrictEqual(encodeLongOperation(long), unlinked), "a long operation has one encoding");
    return long !== undefined;
  });
}

/** The kernel's check of arguments, which allocates nothing, agrees with the decoder. */
function argumentsTarget(): Target {
  const layout = createLayout("all", 0, {
    flag: t.bool,
    large: t.u64,
    side: t.enum("buy", "sell"),
    text: t.text(9),
    small: t.u16,
    data: t.bytes(2),
  });
  const words = new LayoutWords(layout, "all");
  words.encode({ flag: true, large: 2 ** 53 - 1, side: "sell", text: "größe", small: 7, data: Uint8Array.of(1) });
  return binaryTarget("modules/arguments", [words.bytes.slice(0, layout.bytes)], (bytes) => {
    if (bytes.length < layout.bytes) return false;
    const isDecoded = layout.decode(bytes, 0) !== undefined;
    assert(words.isCanonical(bytes) === isDecoded, "MK4: the kernel accepts what the layout decodes");
    return isDecoded;
  });
}
