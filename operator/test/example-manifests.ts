import { readFileSync } from "node:fs";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { parse } from "yaml";
import type { NetworkSpecInput } from "../src/api/network-spec.ts";

/** The spec of a manifest in docs/examples, with values in place of those that the reader supplies. */
export function exampleSpec(name: "testnet" | "production", recipient: string): NetworkSpecInput {
  const address = addressOf(new Uint8Array(32).fill(1), name === "testnet" ? name : "mainnet");
  const text = readFileSync(`docs/examples/${name}.yaml`, "utf8")
    .replace("WALLET_ADDRESS", address)
    .replace("IMAGE_DIGEST", `sha256:${"a".repeat(64)}`)
    .replace("AGE_RECIPIENT", recipient);
  return (parse(text) as { spec: NetworkSpecInput }).spec;
}
