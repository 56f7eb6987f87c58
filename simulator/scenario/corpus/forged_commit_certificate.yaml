# Votes reach only the Byzantine validator, so it alone holds QCs of views that the others time out. It presents them as other kinds,
# including commit certificates. A vote's signature must not verify as a commit vote.
version: 1
name: forged_commit_certificate
seed: 78
validators: 4
faults:
  - { when: { on: time, atMs: 300 }, action: { type: link, from: [0, 1, 2], to: [0, 1, 2], kinds: [vote], loss: 1 }, forMs: 5000 }
byzantine:
  - { validator: 3, strategy: invalidCertificates }
phases: { faultsMs: 6000 }
expect: pass
