/** What `--help` of each small command ends with. Capitals stand for what the user knows. */

export const EXAMPLES: Readonly<Record<string, readonly string[]>> = {
  sealstone: ["testnet up", "why --node http://127.0.0.1:8080", "complete bash"],
  checkpoint: ["checkpoint --node https://v0.example", "checkpoint --client --node https://v0.example"],
  init: ["init", "init my-application"],
  keys: ["keys --out alice.seed"],
  pay: [
    "pay --seed-file alice.seed --to ACCOUNT --amount 500",
    "pay --seed-file alice.seed --to NEW_ACCOUNT --amount 500 --open",
    "pay --seed-file alice.seed --to ACCOUNT --amount 500 --sealed --chain CHAIN_ID",
  ],
  query: ["query status", "query block 12", "query account ACCOUNT --asset 1", "query history ACCOUNT --count 10"],
  store: ["store info data"],
  info: ["store info data"],
  check: ["store check data"],
  backup: ["store backup data /backups/monday"],
  restore: ["store restore /backups/monday data"],
  watch: ["watch", "watch --from 1 --count 100 --json"],
  why: ["why", "why --height 1200"],
};
