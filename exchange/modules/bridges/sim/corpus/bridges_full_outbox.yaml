# The relayer is dead until long calls have filled both outboxes as far as one sender may, and then works them off.
# Covers: BR77
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: bridges_full_outbox
seed: 1605
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
markets: { perSecond: 0 }
modules: { perSecond: 0, genesis: [{ name: venue }, { name: bridges }] }
workload: { clients: 0 }
clusters:
  - protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
    markets: { perSecond: 0 }
    modules: { perSecond: 0, genesis: [{ name: venue }, { name: bridges }] }
    workload: { clients: 0 }
bridge: { perSecond: 700, mix: { transfer: 1, call: 4 }, relayers: [{ down: { at: 1s, for: 2s } }] }
phases: { faultsMs: 3s }
expect: pass
