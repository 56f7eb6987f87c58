/** A preload that plants a bug in the injection of each kernel fault, so that none of them does anything. */

import { applyMutant } from "../../../simulator/mutants/apply.ts";

const NETWORK = "testnet/kernel/network.ts";

applyMutant({
  name: "kernel-faults-do-nothing",
  rule: "KN8",
  class: "injection",
  what: "Rules see no packet, sockets, names and cached writes stay, and no disk is filled.",
  file: NETWORK,
  find: "hook forward",
  replace: "hook output",
  also: [
    { file: NETWORK, find: 'visitSockets(pairs, ["--kill"])', replace: "visitSockets(pairs, [])" },
    { file: "testnet/kernel/resolver.ts", find: "silenced.add(fault);", replace: "" },
    { file: "testnet/kernel/disk.ts", find: "renameSync(copy, image);", replace: "" },
    { file: "testnet/faults/kinds/inside.ts", find: "actions: [action]", replace: "actions: []" },
  ],
});
