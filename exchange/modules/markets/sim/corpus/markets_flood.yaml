# Spam fills 48 blocks. Cancels of open orders are final within a few of them. A cancel beside a transfer, one of no order, and one
# behind its sender's transfer wait their turn.
# Covers: FE6, FE7, MK20
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: markets_flood
seed: 1206
topology: { type: uniform, delayMs: [2, 6] }
protocol: { blockTransactionsMax: 6 }
markets: { flood: true }
workload: { clients: 0 }
phases: { faultsMs: 2.5s }
expect: pass
