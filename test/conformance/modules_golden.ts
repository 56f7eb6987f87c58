/** A short chain that pins what the kernel makes of a plan and of long operations: slots, codes, events, roots, proofs and manifest. */

import { planOperations, planSigningBytes } from "../../types/modules/upgrade_plan.ts";
import { type Operation, operationToSsz, operationType } from "../../types/transactions/transaction.ts";
import { call, erase, ModuleFixture, notes, PLANNED_NOTES, write } from "../ledger/modules/module_fixture.ts";
import { plans, signedPlans } from "./module_samples.ts";
import { domain } from "./samples.ts";

const bytesOfSlots = (slots: readonly Operation[]): Uint8Array[] => slots.map((slot) => operationType.serialize(operationToSsz(slot)));

/** A plan is accepted at height 1 and applied at height 3, and the module runs at heights 4 and 5. */
export function modulesGolden() {
  const fixture = new ModuleFixture({ revision: 0 });
  const blocks = [
    planOperations(fixture.sign(fixture.plan([PLANNED_NOTES]))),
    write(1),
    erase(1),
    [...write(300, "golden"), ...write(2, "", "refuse"), ...write(2), ...call(notes, "bump", { step: 3, isDoubled: true })],
    erase(2),
  ].map((slots) => {
    const { stateRoot, receipts, moduleEvents } = fixture.execute([fixture.transaction(slots)]);
    return { codes: receipts[0].operationCodes.join(), moduleEvents, stateRoot };
  });
  const { modules } = fixture.ledger.query("frozenState");
  return {
    declaration: notes.bytes,
    planSigningBytes: planSigningBytes(domain.chainId, plans[0]),
    slots: [erase(2), write(300, "golden"), planOperations(signedPlans[1])].map(bytesOfSlots),
    chainId: fixture.chainId,
    blocks,
    proofs: [300, 2].map((number) => ({ number, proof: modules.prove("notes", "pages", { number }).proof })),
    manifest: fixture.ledger.snapshot().manifest,
  };
}
