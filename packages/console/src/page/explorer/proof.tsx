// Verifies in this browser that a block or a transaction is final, and says what that rests on.

import type { JSX } from "preact";
import { useLoad } from "../load.ts";
import { Banner } from "../parts/state.tsx";
import type { InNetwork } from "./links.tsx";

interface Props extends InNetwork {
  /** The block as the member showed it. */
  readonly hash: string;
  readonly what: { readonly height: number } | { readonly txid: string };
}

/** These mean that the member showed something false. Any other failure proves nothing. */
const DISPROOFS = new Set(["CHAIN_UNPROVEN", "TRUST_MISMATCH", "SDK_USAGE"]);

export function Proof({ open, hash, what }: Props): JSX.Element {
  const { data: proof, failure } = useLoad(JSON.stringify([what, hash]), () =>
    open.chain.prove(what),
  );
  if (proof === undefined) {
    if (failure === undefined) return <Banner tone="busy" title="Verifying the signatures…" />;
    // An honest member does not show the validators of old blocks either.
    const isDisproof =
      DISPROOFS.has(failure.code) && failure.details?.["missingHeight"] === undefined;
    return (
      <Banner tone={isDisproof ? "bad" : "open"} title="Not verified.">
        {failure.message}
      </Banner>
    );
  }
  if (proof.hash !== hash)
    return (
      <Banner tone="bad" title="Not verified.">
        The validators signed another block than the member shows.
      </Banner>
    );
  return (
    <Banner
      tone={proof.isTrustOld ? "open" : "good"}
      title={
        proof.isTrustOld
          ? "Signatures verified in this browser."
          : "Final, verified in this browser."
      }
    >
      At least {proof.signedBy} signed{" "}
      {"txid" in what ? "the block that holds this transaction id" : "this block hash"}, traced from
      the genesis.{" "}
      {proof.isTrustOld &&
        "The genesis is older than the trust period, so validators that have left since could have forged this."}
    </Banner>
  );
}
