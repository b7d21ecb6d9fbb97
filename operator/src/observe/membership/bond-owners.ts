/** The addresses whose bonds the operator can withdraw. They are read only while a withdrawal may be due. */

import { treasuryName } from "../../desired/names.ts";
import type { Facts } from "../../plan/facts.ts";
import { mayWithdraw } from "../../plan/membership/keyless-removal.ts";
import { readTreasury, secretNameOf } from "../keys/treasury-key.ts";
import type { ObserveOptions } from "../observation.ts";

/** The treasury that the operator created keeps its bonds after the spec has named another one. */
export async function bondOwnersOf(
  options: Pick<ObserveOptions, "http">,
  facts: Facts,
): Promise<Facts["bondOwners"]> {
  if (!mayWithdraw(facts)) return undefined;
  const names = new Set([secretNameOf(facts), treasuryName(facts.network.name)]);
  const found = await Promise.all([...names].map((name) => readTreasury(options, facts, name)));
  const treasuries = found.filter((each) => each.ok);
  for (const { key } of treasuries) key.seed.fill(0);
  return found[0]?.ok === true ? treasuries.map(({ address }) => address) : undefined;
}
