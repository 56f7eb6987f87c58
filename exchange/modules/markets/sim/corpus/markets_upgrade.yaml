# Traders and all strategies that game the markets play while a plan upgrades them from version 1 to 2. One validator restarts before the
# upgrade, one is down during it and executes it late, and one loses its store and executes both versions again. All receipts and state roots are
# as the model has them.
# Covers: X72, UP11, MC1, MC2, MC3
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: markets_upgrade
seed: 1202
protocol: { snapshotBlocks: 16 }
sealing: { perSecond: 2 }
markets: { perSecond: 30, version: 1, upgradeAtMs: 1000, strategies: 12 }
workload: { clients: 1, perSecond: 2, mix: { transfer: 1 } }
faults:
  - { type: kill, validator: 0, at: 500ms, for: 200ms }
  - { type: kill, validator: 1, at: 1.1s, for: 1s }
  - { type: kill, validator: 3, at: 2.8s, for: 200ms }
  - { type: wipe, validator: 2, at: 3.6s, for: 300ms }
expect: pass
