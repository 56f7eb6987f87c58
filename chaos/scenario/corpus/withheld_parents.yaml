# Validator 3 keeps its blocks from the next leader, ignores requests, and delays every other proposal by Δ. Its votes are missing, so
# each quorum needs validator 0. That one's fetches must not take longer as Δ grows, or Δ would feed on itself.
# Covers: LT3, LT5
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: withheld_parents
seed: 4741
validators: 4
protocol: { deltaMsMax: 10000 }
application: "null"
workload: { perSecond: 60, mix: { transfer: 1 } }
byzantine:
  - validator: 3
    strategy: scheduled
    schedule:
      - { action: withhold, kinds: [proposal, transactions, response], peers: [0] }
      - { action: withhold, kinds: [commit, timeout] }
      - { action: withhold, kinds: vote, as: follower }
      - { action: delay, kinds: proposal, deltas: 1, views: { every: 8, count: 4 } }
phases: { faultsMs: 8s }
expectSpeed: { from: 4s }
expect: pass
