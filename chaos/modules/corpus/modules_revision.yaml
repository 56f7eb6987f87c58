# A chain of revision 0 raises it while one validator is down and another is cut off. A second plan repeats the entry, which keeps its height.
# yaml-language-server: $schema=../../scenario/scenario.schema.json
version: 1
name: modules_revision
seed: 9265
revision: 0
protocol: { snapshotBlocks: 10 }
modules:
  perSecond: 0
  upgrades:
    - { at: 200ms, modules: [{ name: revision, version: 1 }] }
    - { at: 1.5s, modules: [{ name: revision, version: 1 }] }
workload: { clients: 2, perSecond: 8 }
faults:
  - { type: kill, validator: 1, at: 400ms, for: 600ms }
  - { type: partition, groups: [[0, 1, 2], [3]], at: 1.2s, for: 500ms }
  - { type: kill, validator: 0, at: 2.2s, for: 300ms }
phases: { faultsMs: 3s }
expect: pass
