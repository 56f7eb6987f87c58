# Validator 0 adopts a snapshot at the end of the chain, and then gets a proposal that names an executed height below it.
# Covers: E31
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: root_below_snapshot
seed: 70071
validators: 7
topology: { type: regions, regions: [west, west, west, north, west, north, west], matrix: small }
protocol:
  {
    deltaMsMin: 68,
    deltaMsMax: 68,
    heartbeatMs: 612,
    resendMs: 319,
    snapshotBlocks: 10,
    syncMs: [1, 5],
    commonHeightsApart: 4,
    joiningLead: 8,
    checkpointDepth: 6,
  }
builders:
  - { strategy: overbidding, bond: 5000, bundlesPerSecond: 3, buildMs: [0, 11], chance: 0.5 }
  - { strategy: twoFaced, bond: 1000, buildMs: [0, 15] }
members: { seats: 7, parameters: { epochMsMin: 300, answerMs: 2101, absentMs: 4202 }, changes: [{ type: expel, at: 1.736s, validator: 6 }] }
workload: { clients: 3, perSecond: 12, mix: { transfer: 1, linked: 3, pend: 1, replay: 4 } }
faults:
  - { type: partition, groups: [[0, 1, 3, 4, 7], [2, 5, 6, 8]], at: 901ms, for: 2.162s }
  - { type: bitFlip, validator: 1, when: { on: height, height: 12 } }
  - { type: kill, validator: 3, when: { on: save, validator: 3, content: proposal, edge: after, nth: 10 }, for: 487ms }
  - { type: kill, validator: 0, unsynced: torn, when: { on: save, validator: 0, content: block, edge: after }, for: 1.575s }
  - { type: kill, validator: 3, unsynced: kept, when: { on: height, height: 1 }, for: 101ms }
byzantine:
  - { validator: 1, strategy: bidCensoring }
phases: { faultsMs: 4s, settleMsMax: 2m }
ties: shuffle
expect: pass
expectStateSync: [0]
