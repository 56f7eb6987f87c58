# Validator 3 gives its sealed transactions to validator 2 only, names them in its inclusion lists, and ignores requests. A leader needs
# the list of validator 2, and must get its entries there although it has already asked validator 3.
# Covers: LT5, SL2
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: silent_list_author
seed: 4742
validators: 4
protocol: { deltaMsMax: 10000 }
topology: { type: uniform, delayMs: [1, 2] }
sealing: { perSecond: 7, mix: { valid: 1 } }
# No open transactions: the fault below leaves them no way but through validator 3, so their latency would measure the fault.
workload: { clients: 4, perSecond: 0, mix: { transfer: 1 } }
# Honest leaders must fetch each other's transactions too, so a load that two cores can bear is enough.
faults:
  - { type: drop, from: [0, 1, 2], to: [0, 1, 2], chance: 100%, kinds: [transactions], at: 2s }
byzantine:
  - validator: 3
    strategy: scheduled
    schedule:
      - { action: withhold, kinds: transactions, peers: [0, 1] }
      - { action: withhold, kinds: response }
      - { action: withhold, kinds: [vote, commit], as: follower }
phases: { faultsMs: 20s }
# Real validators are slow in their first seconds.
expectSpeed: { from: 8s }
expect: pass
