# Programs run beside markets, rent, congestion fees and statements, and a validator restarts.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: programs_rent_fees
seed: 1915
markets: { perSecond: 0 }
modules:
  perSecond: 0
  genesis:
    - { name: rent }
    - name: fees
      parameters:
        {
          transactionFloor: 2,
          transactionTarget: 0,
          gasFloor: 1,
          gasTarget: 50000,
          sealedFloor: 0,
          sealedTarget: 0,
          blobFloor: 0,
          blobTarget: 0,
          weights: "",
        }
    - { name: statements }
    - { name: programs }
workload: { clients: 1, perSecond: 2 }
faults:
  - { type: kill, validator: 2, at: 1.5s, for: 500ms }
phases: { faultsMs: 3s }
expect: pass
