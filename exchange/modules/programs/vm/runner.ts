/** VM5: runs one method in a fresh instance, on the one memory of this thread. It changes nothing but through the host, and takes back
 *  nothing: after a failure that is up to its caller. */

import { assert } from "../../../../types/assert.ts";
import { HOST_IMPORTS, type HostImportName, IMPORT_MEMORY, IMPORT_MODULE, START_EXPORT, Trap, type TrapReason } from "../wire/wasm/abi.ts";
import { VM_LIMITS } from "../wire/wasm/limits.ts";
import { type Counter, engine } from "./engine.ts";
import { type CallContext, createHostCalls, GuestMemory, type HostCall, type RunningCall } from "./host_calls.ts";
import { FUEL_EXPORT, STACK_EXPORT } from "./instrumenter.ts";
import type { Prepared } from "./prepare.ts";

export interface Call extends CallContext {
  readonly program: Prepared;
  readonly method: string;
  /** A whole number up to VM_LIMITS.fuel. */
  readonly fuel: number;
}

export type Outcome =
  | { readonly ok: true; readonly output: Uint8Array; readonly fuelUsed: number }
  /** A failure uses all the fuel. Its reason and message are for people, and must not enter the state. */
  | { readonly ok: false; readonly reason: TrapReason; readonly message: string; readonly fuelUsed: number };

const OUT_OF_FUEL = "the call ran out of fuel";
const NO_OUTPUT = new Uint8Array(0);

interface Running extends RunningCall {
  /** What a host call threw. The engine's own kind of error is no trap if it comes from there. */
  thrown?: { readonly error: unknown };
}

let running: Running | undefined;
/** Made at the first call, since a memory reserves gigabytes of addresses. */
let shared: { readonly memory: GuestMemory; readonly imports: object } | undefined;

/** Any exception, such as an overflow of the host's stack or one from the host, is no result of the call, and passes through. */
export function run(call: Call): Outcome {
  const { program, method, fuel } = call;
  assert(running === undefined, "a host call does not run a program");
  assert(Number.isInteger(fuel) && fuel >= 0 && fuel <= VM_LIMITS.fuel, "the fuel of a call is within the limit");
  assert(call.input.length <= VM_LIMITS.inputBytes, "the input of a call is within the limit");
  const fail = (reason: TrapReason, message: string): Outcome => ({ ok: false, reason, message, fuelUsed: fuel });
  if (!program.methods.includes(method)) return fail("noMethod", `the program has no method ${method}`);
  if (fuel < program.fuelMin) return fail("outOfFuel", OUT_OF_FUEL);
  shared ??= createShared();
  shared.memory.bytes.fill(0);
  const { exports } = new engine.Instance(program.module, shared.imports);
  const left = exports[FUEL_EXPORT] as Counter;
  left.value = fuel - program.fuelMin;
  const state: Running = { context: call, charge: (cost) => take(left, cost), output: NO_OUTPUT };
  running = state;
  try {
    (exports[START_EXPORT] as (() => void) | undefined)?.();
    (exports[method] as () => void)();
  } catch (error) {
    if (error instanceof Trap) return fail(error.reason, error.message);
    if (state.thrown !== undefined || !(error instanceof engine.RuntimeError)) throw error;
    if (left.value < 0) return fail("outOfFuel", OUT_OF_FUEL);
    if ((exports[STACK_EXPORT] as Counter).value > VM_LIMITS.stackWeight)
      return fail("stack", "the calls of functions are nested too deeply");
    return fail("trap", `the program trapped: ${error.message}`);
  } finally {
    running = undefined;
  }
  return left.value < 0 ? fail("outOfFuel", OUT_OF_FUEL) : { ok: true, output: state.output, fuelUsed: fuel - left.value };
}

function take(left: Counter, cost: number): void {
  assert(Number.isInteger(cost) && cost >= 0, "a charge is a whole number");
  const rest = left.value - cost;
  if (rest < 0) throw new Trap("outOfFuel", OUT_OF_FUEL);
  left.value = rest;
}

function current(): Running {
  assert(running !== undefined, "host calls come from a running program");
  return running;
}

function createShared(): NonNullable<typeof shared> {
  const pages = new engine.Memory({ initial: VM_LIMITS.memoryPages, maximum: VM_LIMITS.memoryPages });
  const memory = new GuestMemory(pages.buffer);
  const calls = Object.entries(createHostCalls(memory, current)).map(([name, call]) => [name, metered(name as HostImportName, call)]);
  return { memory, imports: { [IMPORT_MODULE]: { ...Object.fromEntries(calls), [IMPORT_MEMORY]: pages } } };
}

function metered(name: HostImportName, call: HostCall): HostCall {
  const { fuel } = HOST_IMPORTS[name];
  return (...values) => {
    const state = current();
    try {
      state.charge(fuel);
      return call(...values);
    } catch (error) {
      state.thrown = { error };
      throw error;
    }
  };
}
