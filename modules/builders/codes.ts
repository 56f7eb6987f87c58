/** The result codes of the builders' operations, beside those that all operations share. The lowest number that applies is returned (L5). */

import { BUILDER_UNBONDING_HEIGHTS } from "../../types/limits.ts";
import { type CodeDescription, describe } from "../../types/transactions/code_description.ts";

export const BUILDER_CODES = {
  buildersOff: 29,
  endpointIncomplete: 30,
  builderNotFound: 32,
  builderUnbonding: 33,
  builderNotUnbonding: 34,
  bondLocked: 35,
  builderTableFull: 36,
} as const;
export type BuilderCodeName = keyof typeof BUILDER_CODES;

export const BUILDER_CODE_DESCRIPTIONS: Readonly<Record<BuilderCodeName, CodeDescription>> = {
  buildersOff: describe("This chain takes no builders.", "Build for another chain."),
  endpointIncomplete: describe("The endpoint has an address without a port, or a port without an address.", "Give both, or neither."),
  builderNotFound: describe("The sender is no builder.", "Register first."),
  builderUnbonding: describe("The builder is unbonding already.", "Wait, and withdraw; or register again to stay."),
  builderNotUnbonding: describe("The builder has not unbonded.", "Unbond first."),
  bondLocked: describe(`The bond is locked for ${BUILDER_UNBONDING_HEIGHTS} heights after unbonding.`, "Withdraw when they have passed."),
  builderTableFull: describe("The chain holds no more builders.", "Try again when one has withdrawn."),
};
