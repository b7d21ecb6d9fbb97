// Encodes and decodes light blocks, which RPC returns and a light client verifies (ledger/light-client.ts).

import { ContainerType } from "@chainsafe/ssz";
import type { LightBlock } from "../types/chain.ts";
import { MAX_FRAME_BYTES } from "../types/limits.ts";
import { certificateFromWire, certificateToWire } from "./certificate.ts";
import { decodeSsz } from "./decode.ts";
import { BlockHeaderSchema, CertificateSchema, ValidatorSetSchema } from "./schemas.ts";

const LightBlockSchema = new ContainerType({
  header: BlockHeaderSchema,
  certificate: CertificateSchema,
  validators: ValidatorSetSchema,
});

export const encodeLightBlock = ({ header, certificate, validators }: LightBlock): Uint8Array =>
  LightBlockSchema.serialize({
    header,
    certificate: certificateToWire(certificate),
    validators: [...validators],
  });

/** @throws CodedError CODEC_MALFORMED or CODEC_TOO_LARGE. */
export function decodeLightBlock(bytes: Uint8Array): LightBlock {
  const wire = decodeSsz(LightBlockSchema, bytes, "light block", MAX_FRAME_BYTES);
  return { ...wire, certificate: certificateFromWire(wire.certificate) };
}
