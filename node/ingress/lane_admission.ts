/** W6: open and sealed transactions have separate admission control, so that neither kind starves the other. This joins both behind one
 *  interface. */

import type { AdmissionControl } from "./admission_control.ts";

export function joinAdmissionControls({
  open,
  sealed,
}: {
  readonly open: AdmissionControl;
  readonly sealed: AdmissionControl;
}): AdmissionControl {
  return {
    admissionRequest() {
      const admissionRequests = { open: open.admissionRequest(), sealed: sealed.admissionRequest() };
      return {
        enter: (submission) => (submission.isSealed === true ? admissionRequests.sealed : admissionRequests.open).enter(submission),
      };
    },
    leave: (submission, hash, refusal) => (submission.isSealed === true ? sealed : open).leave(submission, hash, refusal),
    noteWaiting: open.noteWaiting,
    // A request's lane is unknown before it is read, and large requests mostly hold open transactions.
    get refusal() {
      return open.refusal;
    },
    noteDropped(hash) {
      open.noteDropped(hash);
      sealed.noteDropped(hash);
    },
    noteFinal(blocks) {
      open.noteFinal(blocks);
      sealed.noteFinal(blocks);
    },
  };
}
