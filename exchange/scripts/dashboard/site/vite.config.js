/** Builds the customers' site like the dashboard, but with every method of the SDK's client. */

import { settingsOf } from "../../../../scripts/dashboard/vite.config.js";

export default settingsOf({ folder: "../../exchange/scripts/dashboard/site", plugins: [] });
