# E30: validator 0 is away for a while, and then validator 3 sends nothing but claims of a huge height, which it takes back in between.
# The chain needs the vote of validator 0, so its blocks must not wait for a snapshot that is only claimed. The distances are those of a node.
version: 1
name: toggled_claims
seed: 2801
validators: 4
# Equal delays keep the order of messages on a link, as a stream does.
topology: { type: uniform, delayMs: [2, 2] }
protocol: { heartbeatMs: 100, commonHeightsApart: 4096, joiningLead: 16384 }
workload: { clients: 1, perSecond: 5 }
faults:
  - { when: { on: time, atMs: 500 }, action: { type: crash, validator: 0 }, forMs: 3000 }
byzantine:
  - { validator: 3, strategy: toggledClaims }
phases: { faultsMs: 4000 }
expect: pass
