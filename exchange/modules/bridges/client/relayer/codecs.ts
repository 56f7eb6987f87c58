/** Loads the codec of evidence, in browsers too. It is not in the client's codecs.ts, which every page of the dashboard loads. */

import "./lent_buffer.ts";
import "../../wire/evidence.ts";

import { takeBack } from "../../../../../client/lent_buffer.ts";

takeBack();
