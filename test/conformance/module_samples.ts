/** Sample values of the formats of declared modules. */

import { toHex } from "../../types/bytes.ts";
import type { TableProof } from "../../types/modules/table_proof.ts";
import type { PlannedModule, SignedPlan, UpgradePlan } from "../../types/modules/upgrade_plan.ts";
import { CHAIN_ID, certificates, counting, header, validatorSet } from "./samples.ts";

const planned: PlannedModule = { id: 7, version: 258, declaration: toHex(counting(32, 0x70)), parameters: counting(5, 1) };

export const plans: readonly UpgradePlan[] = [
  { name: "v2", sequence: 3, height: 2 ** 40 + 5, modules: [{ ...planned, id: 1, parameters: new Uint8Array(0) }, planned] },
  { name: "cancel", sequence: 4, height: 9, modules: [] },
];

export const genesisPlan: UpgradePlan = { name: "notes", sequence: 0, height: 0, modules: [planned] };

export const signedPlans: readonly SignedPlan[] = plans.map((plan) => ({
  plan,
  signatures: ["11", "22"].map((byte, index) => ({ publicKey: byte.repeat(32), signature: counting(64, 0x40 * index) })),
}));

const nodes = (count: number, first: number): Uint8Array[] => Array.from({ length: count }, (_, index) => counting(32, first + index));

export const tableProof: TableProof = {
  records: [{ slot: 4, record: counting(128, 0), siblings: nodes(9, 0x10) }],
  count: 7,
  settings: counting(32, 0x20),
  moduleLeaves: nodes(16, 0x30),
  moduleSiblings: nodes(8, 0x40),
  metaRoot: counting(32, 0x50),
  stateSiblings: nodes(3, 0x60),
};

export const bridgeEvidence = {
  chainId: CHAIN_ID,
  finalities: [{ set: validatorSet, headers: [header], certificate: certificates[1] }],
  proofs: {
    record: counting(9, 0x10),
    results: counting(2, 0),
    first: 5,
    previous: toHex(counting(32, 0x20)),
    packets: [counting(7, 0x30)],
    next: new Uint8Array(0),
  },
};
