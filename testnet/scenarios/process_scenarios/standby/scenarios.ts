/** TN44: scenarios in which validator 0, or every validator, has a signer and two nodes. Their scripts load only when one of them runs. */

import type { ProcessScenario } from "../scenario.ts";

type Script = keyof typeof import("./scripts.ts");

const LOAD = 10;

const scenarioOf = (
  name: string,
  purpose: string,
  { script, leaseMs, simulatedAs }: { readonly script: Script; readonly leaseMs?: number; readonly simulatedAs?: string },
): ProcessScenario => ({
  name,
  purpose,
  simulatedAs,
  validators: 4,
  takesCheckout: false,
  // The simulator's checkers assume one node for each validator, so the script reads the trace events itself.
  traffic: {},
  load: LOAD,
  prepare: () => ({
    chaos: { signers: { hasStandby: true, validators: [0], ...(leaseMs && { leaseMs }) }, breaksConnections: true, watches: [] },
    tell: async (stage) => (await import("./scripts.ts"))[script](stage),
  }),
});

export const STANDBY_SCENARIOS: readonly ProcessScenario[] = [
  scenarioOf(
    "standby_takes_over",
    "The active node is killed while another validator is down. Its standby votes within 5 s, and decrypts.",
    {
      script: "killActive",
      simulatedAs: "signer_active_killed",
    },
  ),
  scenarioOf("standby_after_freeze", "The active node is frozen, and wakes up after its standby has taken over. It becomes the standby.", {
    script: "freezeActive",
  }),
  scenarioOf("standby_after_partition", "The active node is cut off from its peers and its signer, and the standby takes over.", {
    script: "partitionActive",
  }),
  // The longer lease is the time in which the script has to see both nodes active.
  scenarioOf("standby_both_active", "The signer loses the active node, which does not notice. Both nodes believe that they are active.", {
    script: "activateBoth",
    leaseMs: 3_000,
  }),
  scenarioOf("standby_handover", "The operator hands over to the standby, and the chain loses at most one view.", { script: "handOver" }),
  scenarioOf(
    "signer_dies_before_answer",
    "The signer is killed between its write and its answer. The other node goes on from that record.",
    {
      script: "killSigner",
    },
  ),
  scenarioOf("signer_refuses_conflicts", "A hostile node holds the lease and asks for conflicting signatures. The signer gives none.", {
    script: "askForConflicts",
  }),
  {
    name: "standby_after_site_loss",
    purpose: "All active nodes die for good, after blocks that no standby has seen. The standbys go on with the blocks of their signers.",
    validators: 4,
    takesCheckout: false,
    traffic: {},
    // RS20: few enough blocks that a slow script does not leave the standbys 64 views behind.
    load: 2,
    prepare: () => ({
      chaos: { signers: { hasStandby: true }, breaksConnections: true, watches: [] },
      tell: async (stage) => (await import("./site_loss.ts")).loseSite(stage),
    }),
  },
  {
    name: "standby_after_epoch_end",
    purpose: "All active nodes end a sealed epoch and die for good. The standbys decrypt its last blocks together, and enter the next one.",
    simulatedAs: "signer_lost_after_epoch",
    validators: 4,
    takesCheckout: false,
    traffic: {},
    // RS20: the handover of the sealing key alone takes half of the 64 views.
    load: 1,
    prepare: () => ({
      chaos: {
        signers: { hasStandby: true },
        breaksConnections: true,
        watches: [],
        amendGenesis: async (genesis) => (await import("./epoch_loss.ts")).withMembers(genesis),
      },
      tell: async (stage) => (await import("./epoch_loss.ts")).loseSiteAfterEpoch(stage),
    }),
  },
];
