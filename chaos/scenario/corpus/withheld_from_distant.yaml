# Validator 0 keeps its proposals from the next leader, which is 150 ms away from all others. The voters pass them on, so that leader
# spends none of its time budget on fetches, and keeps its share of the blocks. The timeouts are a node's defaults.
# Covers: LT8
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: withheld_from_distant
seed: 4749
validators: 5
application: "null"
protocol: { deltaMsMin: 50, deltaMsMax: 10000, resendMs: 500, heartbeatMs: 15, proposeDelayMs: 15 }
topology:
  type: regions
  regions: [near, far, near, near, near]
  matrix: { regions: [near, far], roundTripMs: [[4, 150], [150, 4]] }
workload: { clients: 0 }
byzantine:
  - validator: 0
    strategy: scheduled
    schedule: [{ action: withhold, kinds: proposal, peers: [1] }]
phases: { faultsMs: 12s }
expectSpeed: { from: 3s }
expect: pass
