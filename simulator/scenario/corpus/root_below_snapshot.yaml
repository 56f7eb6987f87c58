# E31: validator 0 adopts a snapshot at the end of the chain, and then gets a proposal that names an executed height below it.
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
  - { strategy: rubbishBundles, bond: 5000, bundlesPerSecond: 3, buildMs: [0, 11], chance: 0.5 }
  - { strategy: brokenBundles, bond: 1000, buildMs: [0, 15] }
members: { seats: 7, parameters: { epochMsMin: 300, answerMs: 2101, absentMs: 4202 }, changes: [{ type: expel, atMs: 1736, validator: 6 }] }
workload: { clients: 3, perSecond: 12, mix: { transfer: 1, linked: 3, pend: 1, replay: 4 } }
faults:
  - { when: { on: time, atMs: 901 }, action: { type: partition, groups: [[0, 1, 3, 4, 7], [2, 5, 6, 8]] }, forMs: 2162 }
  - {
      when: { on: save, validator: 4, content: proposal, edge: after, nth: 10 },
      action: { type: crash, validator: 2, unsynced: torn },
      forMs: 384,
    }
  - { when: { on: height, height: 12 }, action: { type: bitFlip, validator: 1 } }
  - { when: { on: save, validator: 3, content: proposal, edge: after, nth: 10 }, action: { type: crash, validator: 3 }, forMs: 487 }
  - {
      when: { on: save, validator: 2, content: timeout, edge: before, nth: 7 },
      action: { type: crash, validator: 4, unsynced: torn },
      forMs: 508,
    }
  - { when: { on: save, validator: 0, content: block, edge: after }, action: { type: crash, validator: 0, unsynced: torn }, forMs: 1575 }
  - { when: { on: height, height: 1 }, action: { type: crash, validator: 3, unsynced: kept }, forMs: 101 }
  - { when: { on: height, height: 15 }, action: { type: crash, validator: 2 }, forMs: 366 }
byzantine:
  - { validator: 1, strategy: unbidBundle, chance: 0.25 }
  - { validator: 1, strategy: bidCensoring }
  - { validator: 1, strategy: swappedTail, chance: 0.25 }
phases: { faultsMs: 4000, settleMsMax: 120000 }
ties: shuffle
expect: pass
