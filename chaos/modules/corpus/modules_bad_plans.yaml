# Plans without a quorum, for another chain, forged, replayed, too late or with an impossible version change nothing, before the first plan and after
# it. A pending plan is replaced, and one that cannot be applied is dropped.
# yaml-language-server: $schema=../../scenario/scenario.schema.json
version: 1
name: modules_bad_plans
seed: 9263
revision: 0
weights: [2, 2, 1, 1]
modules:
  perSecond: 15
  upgrades:
    - { defect: noQuorum, modules: [{ name: lockers, version: 2 }] }
    - { defect: otherChain, modules: [{ name: lockers, version: 2 }] }
    - { defect: notAlone, modules: [{ name: lockers, version: 2 }] }
    - { heightsAhead: 40, isAwaited: false, modules: [{ name: lockers, version: 2 }] }
    - { defect: replayed, modules: [] }
    - { heightsAhead: 6, modules: [{ name: lockers, version: 1 }] }
    - { defect: noQuorum, modules: [{ name: lockers, version: 2 }] }
    - { defect: noQuorum, modules: [{ name: lockers, version: 2 }] }
    - { defect: noQuorum, modules: [{ name: lockers, version: 2 }] }
    - { defect: otherChain, modules: [{ name: lockers, version: 2 }] }
    - { defect: forged, modules: [{ name: lockers, version: 2 }] }
    - { defect: tooLate, modules: [{ name: lockers, version: 2 }] }
    - { defect: notAlone, modules: [{ name: lockers, version: 2 }] }
    - { defect: badParameters, heightsAhead: 6, modules: [{ name: lockers, version: 2 }] }
    - { heightsAhead: 6, modules: [{ name: lockers, version: 2 }] }
    - { defect: wrongVersion, modules: [{ name: lockers, version: 1 }] }
    - { heightsAhead: 6, modules: [{ name: lockers, version: 2, parameters: { lifeBlocks: 3 } }] }
workload: { clients: 1, perSecond: 2 }
phases: { faultsMs: 4s }
expect: pass
