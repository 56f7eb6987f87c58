/** W6: open and sealed transactions have a door each, so that neither kind keeps the other out. To the rest of the node they are one. */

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
    leave: (submission, hash) => (submission.isSealed === true ? sealed : open).leave(submission, hash),
    // What a request holds is not known before it is read, and large ones are mostly open.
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
