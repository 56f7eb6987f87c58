/** CF9 Sends the clients' submissions no faster than the validators respond. */

import { RESPONSE_WITHIN_US } from "../../chaos/workload/simulated_client.ts";
import type { Submission, Workload } from "../../chaos/workload/workload.ts";

const AWAITED_MAX = 128;

/** Returns a function that submits what is due. `submit` resolves with the response. A request that its client has given up no longer
 *  counts, so a paused validator does not hold back the others' load. */
export function createSubmitter(
  workload: Pick<Workload, "due">,
  submit: (submission: Submission) => Promise<void>,
): (nowUs: number) => void {
  const sentUs = new Map<Submission, number>();
  return (nowUs) => {
    for (const [submission, atUs] of sentUs) if (nowUs - atUs >= RESPONSE_WITHIN_US) sentUs.delete(submission);
    for (const submission of workload.due(nowUs, AWAITED_MAX - sentUs.size)) {
      sentUs.set(submission, nowUs);
      void submit(submission).then(() => sentUs.delete(submission));
    }
  };
}
