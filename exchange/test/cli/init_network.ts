/** `sealstone network init` with `--venue`, in the process of a test. */

import { type InitOptions, initNetwork as init } from "../../../cli/network_init.ts";
import { foundVenue } from "../../cli/network_venue.ts";

export const initNetwork = (directory: string, options: InitOptions) => init(directory, options, foundVenue);
