/** The WebAssembly VM, for the modules that run programs. Its rules stand in SPEC.md. */

export { type Charge, HOST_IMPORTS, type Host, type TrapReason, trap } from "../wire/wasm/abi.ts";
export { SLOT_KEY_BYTES, SLOT_VALUE_BYTES, VM_LIMITS } from "../wire/wasm/limits.ts";
export { type Preparation, type Prepared, prepare } from "./prepare.ts";
export { type Call, type Outcome, run } from "./runner.ts";
export { checkStackRoom } from "./stack_room.ts";
