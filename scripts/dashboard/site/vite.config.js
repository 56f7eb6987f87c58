/** Builds the customers' site like the dashboard, but with every method of the SDK's client. */

import { settingsOf } from "../vite.config.js";

export default settingsOf({ folder: "./site", plugins: [] });
