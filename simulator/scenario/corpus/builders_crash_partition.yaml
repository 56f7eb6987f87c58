# Builders crash with torn writes, are cut off with a minority, and lose bids in transit, while a validator crashes and the validators are
# partitioned. A returning builder must neither repeat an executed group nor stall a view, and its promises in unexecuted blocks still bind
# its bond (B2).
version: 1
name: builders_crash_partition
seed: 802
builders:
  - { bond: 5000, bundlesPerSecond: 5 }
  - { strategy: aggressive, bond: 1000000, bundlesPerSecond: 5 }
workload: { clients: 2, perSecond: 16, mix: { transfer: 6, linked: 1, replay: 1 } }
faults:
  - { when: { on: time, atMs: 900 }, action: { type: crash, validator: 4, unsynced: torn }, forMs: 700 }
  - { when: { on: time, atMs: 1800 }, action: { type: partition, groups: [[0, 1, 2, 5], [3, 4]] }, forMs: 1200 }
  - { when: { on: time, atMs: 2500 }, action: { type: crash, validator: 1, unsynced: lost }, forMs: 500 }
  - {
      when: { on: time, atMs: 3400 },
      action: { type: link, from: [4, 5], to: [0, 1, 2, 3], kinds: [bid], loss: 0.4, duplicate: 0.3, reorder: 0.3, reorderMs: 60 },
      forMs: 1500,
    }
  - { when: { on: time, atMs: 4200 }, action: { type: pause, validator: 5 }, forMs: 600 }
expect: pass
