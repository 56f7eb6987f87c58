/** Loads the codec of evidence, in browsers too. It is not in the client's codecs.ts, which every page of the dashboard loads. */

import "./lent_buffer.ts";
import "../../../types/bridges/evidence.ts";

import { takeBack } from "../../lent_buffer.ts";

takeBack();
