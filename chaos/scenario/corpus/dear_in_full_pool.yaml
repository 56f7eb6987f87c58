# Mempools are full of minimum-fee transactions, a few from each sender. High-fee transactions are still admitted.
# Covers: M5
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: dear_in_full_pool
seed: 64
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
protocol: { blockTransactionsMax: 1, poolTransactionsMax: 16, resendMs: 100 }
workload: { clients: 8, perSecond: 120, mix: { transfer: 14, dear: 1 } }
phases: { faultsMs: 800ms }
expect: pass
