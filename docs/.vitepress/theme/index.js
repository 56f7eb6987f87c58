/** The default theme of VitePress, with theme.css. */

import theme from "vitepress/theme";
import "./theme.css";

export default theme;
