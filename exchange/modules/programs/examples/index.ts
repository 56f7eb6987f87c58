/** The code of the examples in guest/, for tests, the simulator and the testnet, which must run without the compiler (VM24). */

import { assemble } from "../vm/assembler.ts";
import { listing as cappedCall } from "./listings/capped_call.ts";
import { listing as escrow } from "./listings/escrow.ts";
import { listing as keeper } from "./listings/keeper.ts";
import { listing as vault } from "./listings/vault.ts";

export const LISTINGS = { escrow, vault, capped_call: cappedCall, keeper };

export type ExampleName = keyof typeof LISTINGS;

export const exampleCode = (name: ExampleName): Uint8Array => assemble(LISTINGS[name]);
