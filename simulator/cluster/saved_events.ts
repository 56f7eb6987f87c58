/** The trace events of a simulated validator's durable write. */

import type { Durable } from "../../engine/replica/interface.ts";
import type { Host } from "./host.ts";

export function reportSaved(host: Host, validator: number, durable: Durable): void {
  const { nowUs: atUs } = host.scheduler;
  host.emit({ type: "saved", atUs, validator, durable });
  for (const evidence of durable.evidence) host.emit({ type: "evidence", atUs, validator, evidence });
}
