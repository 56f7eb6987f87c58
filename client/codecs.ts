/** Loads every codec that the client reaches, in browsers too. Modules of this folder that import one import this first. */

import { takeBack } from "./lent_buffer.ts";

import "../types/blocks/bid.ts";
import "../types/genesis.ts";
import "../types/transactions/receipt_proof.ts";
import "../types/message.ts";
import "../types/modules/table_proof.ts";
import "../types/modules/upgrade_plan.ts";
import "./account_proof_codec.ts";

takeBack();
