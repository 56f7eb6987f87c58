/** The WebAssembly VM, for the modules that run programs. Its rules stand in SPEC.md. */

export { type Charge, HOST_IMPORTS, type Host, trap } from "../wire/wasm/abi.ts";
export { VM_LIMITS } from "../wire/wasm/limits.ts";
export { type Prepared, prepare } from "./prepare.ts";
export { type Outcome, run } from "./runner.ts";
export { checkStackRoom } from "./stack_room.ts";
