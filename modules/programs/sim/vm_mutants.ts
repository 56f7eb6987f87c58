/** Planted bugs of the VM. The model runs programs on the same VM, so the VM's own tests must find them. */

import type { Mutant } from "../../../simulator/mutants/mutant.ts";

const TESTED = { class: "programs", test: "modules/programs/test/vm.test.ts" } as const;
const INSTRUMENTER = "modules/programs/vm/instrumenter.ts";

const ADAPTED = { class: "programs", test: "modules/programs/test/adapter.test.ts" } as const;
const REWRITER = "modules/programs/wire/wasm/function_rewriter.ts";

export const VM_MUTANTS: readonly Mutant[] = [
  {
    ...ADAPTED,
    file: "modules/programs/wire/wasm/adapter.ts",
    name: "accepted-code-adapted",
    rule: "VM17",
    find: "code: original, isAdapted: false",
    replace: "code: rewrite(original), isAdapted: false",
    what: "Code that the chain accepts is rewritten too, so its hash changes.",
  },
  {
    ...ADAPTED,
    file: REWRITER,
    name: "host-address-not-shifted",
    rule: "VM18",
    find: "transfer: [[0], [2]]",
    replace: "transfer: [[0]]",
    what: "The address of a transfer's amount is not shifted, so an adapted program pays what lies elsewhere.",
  },
  {
    ...ADAPTED,
    file: REWRITER,
    name: "growth-compared-signed",
    rule: "VM19",
    find: "OP.i32GtU",
    replace: "OP.i32GtS",
    what: "Growing by 2^31 pages or more succeeds and shrinks the memory, so an allocator gets pages twice.",
  },
  {
    ...TESTED,
    file: "modules/programs/vm/prepare.ts",
    name: "only-instrumented-code-validated",
    rule: "VM1",
    find: "engine.validate(code)",
    replace: "engine.validate(instrument(parsed))",
    what: "Only the instrumented code is validated, so a program can name the counters and refill its fuel.",
  },
  {
    ...TESTED,
    file: INSTRUMENTER,
    name: "loop-head-not-tested",
    rule: "VM3",
    find: "isTested: code === OP.loop",
    replace: "isTested: false",
    what: "The fuel is not tested at the head of a loop, so an endless loop stops the node.",
  },
  {
    ...TESTED,
    file: INSTRUMENTER,
    name: "return-keeps-frame",
    rule: "VM4",
    find: "code.push(OP.br, ...unsigned(depth))",
    replace: "code.push(OP.return)",
    what: "An early return neither frees its frame's weight nor pays for its function.",
  },
  {
    ...TESTED,
    file: "modules/programs/vm/runner.ts",
    name: "memory-not-zeroed",
    rule: "VM5",
    find: "shared.memory.bytes.fill(0);",
    replace: "",
    what: "A call sees the memory of the last call or view on this node, so nodes disagree.",
  },
];
