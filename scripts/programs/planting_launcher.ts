/** `launcher.ts` for a node in which a module plants a bug (`--planted-bugs`). The launcher's own bundle leaves out the modules' testnet
 *  parts, which would load a second copy of the module from the sources, and break that one. */

import "./launcher.ts";
