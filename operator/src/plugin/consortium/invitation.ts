/**
 * An invitation: what a party needs to join a running chain (docs/design/parties.md#joining). It is public, and comes
 * from someone who is not trusted. Only its genesis can be verified, so the newcomer compares the rest with a second
 * party.
 */
import { jsonOf, nodeIdIn, refusal, typeOf } from "@timecoin/protocol/consortium/party-entry";
import { formatGenesis, type Genesis, parseGenesis } from "@timecoin/protocol/genesis";
import { faultsOf } from "@timecoin/protocol/types/errors";
import { STORED_FORMATS, whyOtherVersion } from "@timecoin/protocol/types/stored-formats";
import { readText } from "@timecoin/runtime/local-files";
import { z } from "zod";
import { MAX_PARTNERS, PartnerSchema, trustedBlockText } from "../../api/consortium-spec.ts";
import { hex } from "../../api/external-spec.ts";
import { PluginError } from "../errors.ts";

const InvitationSchema = z.strictObject({
  type: z.string(),
  trustedBlock: trustedBlockText(),
  /** All parties that the inviting one knows, and itself. */
  parties: z
    .array(PartnerSchema)
    .min(1)
    .max(MAX_PARTNERS + 1),
  /** `name` is that in the entry. */
  admissions: z
    .array(z.strictObject({ name: z.string().max(63), publicKey: hex(64), signature: hex(128) }))
    .max(100),
  genesis: z.looseObject({}),
});

export interface Invitation
  extends Pick<z.output<typeof InvitationSchema>, "trustedBlock" | "parties" | "admissions"> {
  readonly genesis: Genesis;
}

export function formatInvitation({ genesis, ...rest }: Invitation): string {
  const file = JSON.parse(formatGenesis(genesis)) as unknown;
  return `${JSON.stringify({ type: STORED_FORMATS.invitation, ...rest, genesis: file }, null, 2)}\n`;
}

export const refusedInvitation = (path: string, reason: string): PluginError =>
  new PluginError("PLUGIN_INVITATION", refusal("PLUGIN_INVITATION", `${path}: ${reason}`).reason);

/** @throws PluginError PLUGIN_INVITATION, CodedError CLI_FILE. */
export function readInvitation(path: string): Invitation {
  const value = jsonOf(readText(path), "PLUGIN_INVITATION");
  if (!value.ok) throw refusedInvitation(path, value.reason);
  const type = typeOf(value.value);
  if (type !== STORED_FORMATS.invitation) {
    const reason = `is not an invitation, whose type is ${STORED_FORMATS.invitation}`;
    throw refusedInvitation(path, whyOtherVersion(STORED_FORMATS.invitation, type) ?? reason);
  }
  const parsed = InvitationSchema.safeParse(value.value);
  if (!parsed.success) throw refusedInvitation(path, faultsOf(parsed.error));
  const { trustedBlock, parties, admissions } = parsed.data;
  const twice = firstRepeated([
    ...parties.map(({ name }) => `party ${name}`),
    ...parties.flatMap(({ nodes }) => nodes.map((node) => `node ${nodeIdIn(node)}`)),
    ...admissions.map(({ name }) => `the admission of ${name}`),
  ]);
  if (twice !== undefined) throw refusedInvitation(path, `${twice} is listed twice`);
  const genesis = parseGenesis(parsed.data.genesis);
  if (!genesis.ok) throw refusedInvitation(path, `the genesis is invalid: ${genesis.reason}`);
  return { trustedBlock, parties, admissions, genesis: genesis.value };
}

function firstRepeated(items: readonly string[]): string | undefined {
  const seen = new Set<string>();
  return items.find((item) => seen.size === seen.add(item).size);
}
