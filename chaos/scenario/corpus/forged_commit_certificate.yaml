# Votes reach only the Byzantine validator, so it alone holds QCs of views that the others time out. It presents them as other kinds,
# including commit certificates. A vote's signature must not verify as a commit vote.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: forged_commit_certificate
seed: 78
validators: 4
faults:
  - { type: drop, from: [0, 1, 2], to: [0, 1, 2], chance: 100%, kinds: [vote], at: 300ms, for: 5s }
byzantine:
  - { validator: 3, strategy: invalidCertificates }
phases: { faultsMs: 6s }
expect: pass
