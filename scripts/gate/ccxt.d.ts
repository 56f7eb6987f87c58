/** Stands in for the optional peer `ccxt` in the checkout's type checks. The package's declarations refer to the real one. */

declare module "ccxt" {
  export class Exchange {}
}
