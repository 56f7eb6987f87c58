/** The environment variable that passes the control socket's token to validators. Other users can see arguments, but not the environment.
 *  It has its own file because every testnet loads it. */
export const TOKEN_VARIABLE = "SEALSTONE_CONTROL_TOKEN";
