# The peer replaces its whole validator set under traffic: the bridge follows it, and takes no relay from a retired set.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: peer_epochs
seed: 1602
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
markets: { perSecond: 0 }
modules: { perSecond: 0, genesis: [{ name: venue }, { name: bridges }] }
workload: { clients: 1, perSecond: 2 }
clusters:
  - validators: 8
    protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
    markets: { perSecond: 0 }
    members:
      seats: 4
      parameters: { answerMs: 10s }
      changes:
        - { type: rotate, validator: 0, to: 4, at: 2s }
        - { type: rotate, validator: 1, to: 5, at: 3500ms }
        - { type: rotate, validator: 2, to: 6, at: 5s }
        - { type: rotate, validator: 3, to: 7, at: 6500ms }
    modules: { perSecond: 0, genesis: [{ name: venue }, { name: bridges }] }
    workload: { clients: 1, perSecond: 2 }
    # Without the commit votes for the first closing block, a tail block ends that epoch.
    faults: [{ type: drop, from: all, to: all, chance: 100%, kinds: commit, when: { on: closing }, for: 60ms }]
bridge: { perSecond: 10, relayers: [{}, { strategy: lying }] }
phases: { faultsMs: 10s }
expect: pass
