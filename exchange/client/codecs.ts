/** Loads the codecs of the markets' proofs, in browsers too. A file of the SDK that imports one of them imports this first. */

import "./lent_buffer.ts";
import "../types/markets/market_proof.ts";

import { takeBack } from "../../client/lent_buffer.ts";

takeBack();
