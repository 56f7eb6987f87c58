/** A preload that plants a bug in the injection of each kernel fault, so that none of them does anything. */

import { applyMutant } from "../../../simulator/mutants/apply.ts";
import { KERNEL_FAULTS_DO_NOTHING } from "./idle_faults.ts";

applyMutant(KERNEL_FAULTS_DO_NOTHING);
