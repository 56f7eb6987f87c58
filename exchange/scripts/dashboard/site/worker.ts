/** Entry of the worker of the customers' site. */

import "../../../../client/codecs.ts";

import { serveTasks } from "../../../../client/dashboard/proof/worker.ts";
import { tasks as accounts } from "../../../client/dashboard/customers/account_tasks.ts";
import { tasks as agents } from "../../../client/dashboard/customers/agent_tasks.ts";
import { tasks as transfers } from "../../../modules/custody/panel/transfers/tasks.ts";
import { tasks as margin } from "../../../modules/margin/panel/worker.ts";
import { tasks as markets } from "../../../modules/markets/panel/worker.ts";

serveTasks([markets, margin, accounts, agents, transfers]);
