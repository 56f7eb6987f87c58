/** VM1: from a user's bytes to code that the runner accepts. The result depends on the bytes alone. */

import { START_EXPORT } from "../wire/wasm/abi.ts";
import { Refusal, refuse } from "../wire/wasm/binary.ts";
import type { Rules } from "../wire/wasm/function_reader.ts";
import { INSTANCE_FUEL } from "../wire/wasm/limits.ts";
import { type ParsedModule, readModule } from "../wire/wasm/module_reader.ts";
import { engine } from "./engine.ts";
import { instrument } from "./instrumenter.ts";
import { canSpend, payableOf, usesTransfers } from "./payable.ts";

export interface Prepared {
  /** The exports but for `_start`. */
  readonly methods: readonly string[];
  /** VM25: those that take a payment. */
  readonly payable: readonly string[];
  readonly canSpend: boolean;
  readonly usesTransfers: boolean;
  readonly codeBytes: number;
  /** VM5: what a call costs before its first instruction. */
  readonly fuelMin: number;
  /** The engine's module of the instrumented code. */
  readonly module: object;
}

export type Preparation = { readonly ok: true; readonly program: Prepared } | { readonly ok: false; readonly reason: string };

/** Validates and instruments. The reason is for the author, and must not enter the state. */
export const prepare = (code: Uint8Array): Preparation => prepareUnder(code, { isLifted: false });

/** VM20: only tests lift the rules. */
export function prepareUnder(code: Uint8Array, rules: Rules): Preparation {
  try {
    const parsed = readModule(code, rules);
    if (!engine.validate(code)) refuse("the code is not valid WebAssembly");
    const module = new engine.Module(instrument(parsed));
    const methods = parsed.exports.map(({ name }) => name).filter((name) => name !== START_EXPORT);
    return {
      ok: true,
      program: {
        methods,
        payable: payableOf(parsed),
        canSpend: canSpend(parsed),
        usesTransfers: usesTransfers(parsed),
        codeBytes: code.length,
        fuelMin: instanceFuelOf(parsed) + code.length,
        module,
      },
    };
  } catch (error) {
    if (error instanceof Refusal) return { ok: false, reason: error.message };
    throw error;
  }
}

function instanceFuelOf({ importedFunctions, exports, elements, bodies }: ParsedModule): number {
  const entries = elements.reduce((sum, { items }) => sum + items.length, 0);
  const links =
    INSTANCE_FUEL.import * importedFunctions.length + INSTANCE_FUEL.export * exports.length + INSTANCE_FUEL.tableEntry * entries;
  return Math.max(INSTANCE_FUEL.least, INSTANCE_FUEL.base + links + INSTANCE_FUEL.function * bodies.length);
}
