/** Open (unencrypted) and sealed (encrypted) transactions have separate admission control, so that neither kind starves the other. This
 *  joins both behind one interface (W6). */

import type { AdmissionControl } from "./admission_control.ts";

export function joinAdmissionControls({
  open,
  sealed,
}: {
  readonly open: AdmissionControl;
  readonly sealed: AdmissionControl;
}): AdmissionControl {
  return {
    admissionRequest(address) {
      const admissionRequests = { open: open.admissionRequest(address), sealed: sealed.admissionRequest(address) };
      return {
        enter: (submission) => (submission.isSealed === true ? admissionRequests.sealed : admissionRequests.open).enter(submission),
        checkSource: () => admissionRequests.open.checkSource?.() ?? admissionRequests.sealed.checkSource?.(),
      };
    },
    leave: (submission, hash, refusal) => (submission.isSealed === true ? sealed : open).leave(submission, hash, refusal),
    // Only raw payloads are admitted in batches, and those are never sealed.
    noteWaiting: open.noteWaiting,
    // A request's lane is unknown before it is read, and large requests mostly hold open transactions.
    refusalFor: (address) => open.refusalFor(address),
    noteDropped(hash, refusal) {
      // A hash does not show its lane, and each lane ignores hashes that it does not know.
      open.noteDropped(hash, refusal);
      sealed.noteDropped(hash, refusal);
    },
    noteFinal(blocks) {
      open.noteFinal(blocks);
      sealed.noteFinal(blocks);
    },
  };
}
