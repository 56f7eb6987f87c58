# More transactions than blocks and mempools can hold. Blocks stay within their limit, a full mempool evicts from the heaviest sender or
# refuses, and clients that retry are served in the end.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: overload
seed: 57
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
protocol: { blockTransactionsMax: 2, poolTransactionsMax: 6, resendMs: 100 }
workload: { clients: 4, perSecond: 60, mix: { transfer: 6, linked: 2, pend: 2, duplicate: 1 } }
phases: { faultsMs: 1.5s }
expect: pass
