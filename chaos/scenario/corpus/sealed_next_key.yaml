# A rules change retires the sealing key, and the next key becomes live between a view's start and its proposal. The leader must still get
# inclusion lists for that view, or the view would fail.
# Covers: LN1, KG8
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_next_key
seed: 1699
validators: 1
topology: { type: uniform, delayMs: [10, 38] }
protocol: { deltaMsMin: 196, deltaMsMax: 580, heartbeatMs: 810, proposeDelayMs: 15, newRulesFromHeight: 8 }
sealing: { keygenWindowMs: 567, perSecond: 4 }
workload: { clients: 0 }
phases: { faultsMs: 6s }
expect: pass
