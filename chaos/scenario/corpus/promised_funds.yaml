# Reserved funds cannot be spent. Pending transfers have every outcome, and some reserve most of the payer's balance while it keeps
# spending.
# Covers: L7, L8
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: promised_funds
seed: 62
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
workload: { clients: 3, perSecond: 30, mix: { transfer: 1, linked: 2, pend: 6 } }
phases: { faultsMs: 2s }
expect: pass
