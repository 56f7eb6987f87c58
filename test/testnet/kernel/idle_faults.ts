/** The bug that `planted.ts` plants. It is not in the table of planted bugs, since finding it needs root. */

const NETWORK = "testnet/kernel/network.ts";

export const KERNEL_FAULTS_DO_NOTHING = {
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
    {
      file: "testnet/faults/kinds/inside.ts",
      find: '\n    begin: [{ type: "fault", slot, label, actions: [action] }],\n    end: [{',
      replace: "\n    begin: [],\n    end: [{",
    },
  ],
};
